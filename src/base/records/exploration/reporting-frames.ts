/** Functions that only report an error. Many bugs pass through them, so they tell none apart. */
import type { Frame } from './bugs.ts';

const LOGGING = [
  /^google::(?:protobuf::internal::)?(?:LogMessage|LogFinisher|logging_fail|.*DumpStackTraceAndExit)/,
  /^absl::(?:\w+::)?(?:log|raw_log|raw_logging)_internal::/,
  /^absl::(?:\w+::)?(?:internal_statusor|StatusOr)::/,
  /^(?:logging::(?:LogMessage|CheckError)|loguru::|QMessageLogger::|qt_assert|qt_message_fatal)/,
  /^(?:g_assertion_message\w*|_?g_log(?:v|_\w+)?|boost::throw_exception|llvm::llvm_unreachable_internal)$/,
];
/** These libraries may be the target themselves, so only an installed copy counts. */
const INSTALLED_LOGGING = /^\/usr\/(?:local\/)?include\/(?:spdlog|fmt|glog|boost\/log)\//;

const FATAL_HELPER =
  /(?:^|::)_*(?:die|bail|fail|panic|(?:log_?|report_?)?fatal(?:_?error)?|(?:assert(?:ion)?|check)_?fail(?:ed|ure)?)$/i;
/** `throw_if_empty` has a check of its own, so it does not match. */
const THROWING_HELPER = /(?:^|::)_*(?:throw|raise)\w*(?:error|exception)$/i;

export const isLogging = ({ function: name, file }: Frame): boolean =>
  LOGGING.some((pattern) => pattern.test(name)) ||
  (file !== undefined && INSTALLED_LOGGING.test(file));

/** A function of the program, such as `die`, whose caller has the failed check. */
export const isFatalHelper = ({ function: name }: Frame): boolean =>
  FATAL_HELPER.test(name) || THROWING_HELPER.test(name);

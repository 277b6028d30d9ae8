/**
 * Functions that only report an error. They appear in the stack traces of many unrelated bugs, so
 * they are useless for distinguishing bugs.
 */
import type { CrashFrame } from '../../base/ports/exploration.ts';

const LOGGING = [
  /^google::(?:protobuf::internal::)?(?:LogMessage|LogFinisher|logging_fail|.*DumpStackTraceAndExit)/,
  /^absl::(?:\w+::)?(?:log|raw_log|raw_logging)_internal::/,
  /^absl::(?:\w+::)?(?:internal_statusor|StatusOr)::/,
  /^(?:logging::(?:LogMessage|CheckError)|loguru::|QMessageLogger::|qt_assert|qt_message_fatal)/,
  /^(?:g_assertion_message\w*|_?g_log(?:v|_\w+)?|boost::throw_exception|llvm::llvm_unreachable_internal)$/,
];
/**
 * These libraries may themselves be the program under test, so they count as logging code only when
 * installed in a system include directory.
 */
const INSTALLED_LOGGING = /^\/usr\/(?:local\/)?include\/(?:spdlog|fmt|glog|boost\/log)\//;

const FATAL_HELPER =
  /(?:^|::)_*(?:die|bail|fail|panic|(?:log_?|report_?)?fatal(?:_?error)?|(?:assert(?:ion)?|check)_?fail(?:ed|ure)?)$/i;
/**
 * Deliberately does not match names like `throw_if_empty`, because such a function contains the
 * check itself.
 */
const THROWING_HELPER = /(?:^|::)_*(?:throw|raise)\w*(?:error|exception)$/i;

export const isLogging = ({ function: name, file }: CrashFrame): boolean =>
  LOGGING.some((pattern) => pattern.test(name)) ||
  (file !== undefined && INSTALLED_LOGGING.test(file));

/**
 * Whether the frame is one of the target's own error helpers, such as `die`. The check that failed
 * is then in its caller.
 */
export const isFatalHelper = ({ function: name }: CrashFrame): boolean =>
  FATAL_HELPER.test(name) || THROWING_HELPER.test(name);

/** The stored cause of a crash: its type, and the stack frames that distinguish it from others. */
import type { Coverage } from './generated/coverage.ts';

type BugState = NonNullable<Coverage['bugs']>[number];
export type CrashFrame = BugState['frames'][number];
/**
 * The parts of a crash report that distinguish one bug from another. `frames` is the top of the
 * stack. `isCheck` is set if the program ended itself after a failed check, such as an assertion.
 */
export type CrashCause = Pick<BugState, 'type' | 'frames' | 'isCheck'>;

export const FAILED_CHECK = 'failed-check';
/**
 * The crash type of an uncaught exception. In stored records it is followed by a space and the
 * exception's class name, if known.
 */
export const UNCAUGHT = 'uncaught-exception';

/** Separates a stored crash type from the exception's class name, if it includes one. */
export const splitType = (type: string): { type: string; exception?: string } =>
  type.startsWith(`${UNCAUGHT} `)
    ? { type: UNCAUGHT, exception: type.slice(UNCAUGHT.length + 1) }
    : { type };

/**
 * Functions that only report an error. They appear in the stack traces of many unrelated bugs, so
 * they are useless for distinguishing bugs.
 */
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

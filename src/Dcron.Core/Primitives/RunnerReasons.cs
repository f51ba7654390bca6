namespace Dcron.Core.Primitives;

/// <summary>Display texts for the reasons that runners and connectors report, in this release and earlier ones. The
/// first match wins.</summary>
internal static class RunnerReasons
{
    public static readonly ReasonTemplate[] All =
    [
        // Prefixes.
        new("not started: {reason!}", "not started: {reason}"),
        new("not sent: {reason!}", "not sent: {reason}"),
        new("not allowed on node {node}: {rule!}", "not allowed on node {node}: {rule}"),
        new(
            "not confirmed for {target*}: no stream listens on this subject; create one, or check that it is available",
            "not confirmed for {target}: no stream is bound to this subject; create one, or check that it is available"
        ),
        // Process exits.
        new(
            "exit code {code}: it needed more than the {size} of dcron.executor.limits.memory",
            "exit code {code}: exceeded the memory limit of {size} (dcron.executor.limits.memory)"
        ),
        new(
            "exit code {code}: it wanted more than the {count} of dcron.executor.limits.processes",
            "exit code {code}: exceeded the limit of {count} processes (dcron.executor.limits.processes)"
        ),
        new(
            "exit code {code}: it used up the {seconds} s of dcron.executor.limits.cpu-time",
            "exit code {code}: exceeded the CPU time limit of {seconds} s (dcron.executor.limits.cpu-time)"
        ),
        new(
            "ended, but its exit code was lost: something else on the node collected it",
            "exited with an unknown exit code: the process was reaped by something else on the node"
        ),
        // Process start failures.
        new(
            "the node can neither write nor remove its file of starts; its log says why",
            "the node cannot write or remove the file in which it records started attempts; see the node's log"
        ),
        new("the node could not make a pipe: {error*}", "the node could not create a pipe: {error}"),
        new(
            "the node is out of resources for another process ({error*}); raise its limits or its memory, or let it run less at once",
            "the node lacks the resources to start a process ({error}); raise its limits, add memory, or reduce its concurrency"
        ),
        new(
            "'{program*}' is neither a program for this machine nor a script that begins with #!",
            "'{program}' is neither an executable for this platform nor a script with a #! line"
        ),
        new(
            "'{program*}' could not be started: the interpreter that it names does not exist",
            "'{program}' could not be started: its interpreter does not exist"
        ),
        new(
            "'{program*}' on node {node} may not be executed by the node's user; check its permissions (chmod +x)",
            "'{program}' on node {node} is not executable by the node's user; check its permissions (chmod +x)"
        ),
        new(
            "the command with its environment is longer than the system allows; pass long text by standard input",
            "the command and its environment exceed the system's size limit; pass long text on standard input"
        ),
        new(
            "the command or an argument contains a NUL character, which no process can be given",
            "the command or an argument contains a NUL character, which cannot be passed to a process"
        ),
        new(
            "the environment variable '{name*}' contains a NUL character, which no process can be given",
            "the environment variable '{name}' contains a NUL character, which cannot be passed to a process"
        ),
        new(
            "the job is too large to send to node {node} ({size*}); shorten its labels, its work or the arguments of the run",
            "the job is too large to send to node {node} ({size}); shorten its labels, its command or request, or the run's arguments"
        ),
        new(
            "node {node} cannot limit memory, which only nodes on Linux can; leave out 'memoryLimit' or target another node",
            "node {node} does not support memory limits, which require Linux; remove 'memoryLimit' or target another node"
        ),
        new(
            "node {node} runs on {system}, where {setting} cannot be held; take {them} out of its settings",
            "node {node} runs on {system}, where {setting} cannot be enforced; remove {them} from the node's configuration"
        ),
        new(
            "node {node} runs on Windows, where a job cannot run as another user; leave out 'user' and run the node as '{user*}'",
            "node {node} runs on Windows, where a job cannot run as another user; remove 'user' and run the node as '{user}'"
        ),
        new(
            "node {node} does not know the encoding '{name*}' of its output",
            "node {node} does not support the output encoding '{name}'"
        ),
        new(
            "this node does not know the trigger {number}; it is older than its scheduler",
            "this node does not support trigger {number}; it runs an older release than the scheduler"
        ),
        new(
            "node {node} has no setpriv{package*}, which is needed to run a job as {rest*}",
            "node {node} lacks setpriv{package}, which is required to run a job as {rest}"
        ),
        new(
            "node {node} runs on Windows, whose {shell} gives a command no arguments; run it without them, or give the job {what*} in "
                + "place of its command",
            "node {node} runs on Windows, where {shell} cannot pass arguments to a command; run the job without them, or use {what} instead of a command"
        ),
        new(
            "node {node} runs on Windows, whose cmd.exe would run only the first line of the command; {remedy*}",
            "node {node} runs on Windows, where cmd.exe runs only the first line of a command; {remedy}"
        ),
        new(
            "cmd.exe cannot work in '{directory*}' and would take the Windows folder; go there with pushd",
            "cmd.exe cannot use '{directory}' as its working directory and would fall back to the Windows directory; use pushd in the command"
        ),
        new(
            "a batch file cannot be given \", % or a line break, which cmd.exe would act on; pass that text in a variable",
            "arguments of a batch file cannot contain \", % or a line break, which cmd.exe interprets; use an environment variable"
        ),
        new("the links of '{path*}' go round in a circle", "the symbolic links of '{path}' form a loop"),
        new(
            "Node {node} cannot run work of kind '{type}'; it can run: {types*}. A newer Dcron may know it.",
            "node {node} does not support the job type '{type}' (supported: {types}); a newer Dcron release may support it"
        ),
        new(
            "executor '{name*}' is not present: Dcron runs {types*}",
            "executor '{name}' is not available: Dcron supports {types}"
        ),
        new("executor {name}: it has no {field}", "executor {name}: {field} is missing"),
        new("executor {name}: the command names no program", "executor {name}: the command does not specify a program"),
        new(
            "executor {name}: expectCode '{code*}' names no status code",
            "executor {name}: expectCode '{code}' contains no status code"
        ),
        new(
            "executor {name}: expectBody is no regular expression that Dcron can match: {error*}",
            "executor {name}: expectBody is not a supported regular expression: {error}"
        ),
        new(
            "executor {name}: {field} is given beside {other}; keep one of them",
            "executor {name}: {field} and {other} are mutually exclusive"
        ),
        new(
            "this node's release cannot run {type} work{field*}: upgrade it, and install the connectors",
            "this node's release cannot run {type} jobs{field}; upgrade the node and install the connectors"
        ),
        // Secrets.
        new(
            "node {node} has no secret '{name}'; write it into the file {file*}, or give the node a systemd credential of that name or "
                + "the variable {variable}",
            "secret '{name}' was not found on node {node}; provide it in the file {file}, as a systemd credential, or in the variable {variable}"
        ),
        new(
            "the secret '{name}' on node {node} is no text: {file*} is not UTF-8; keep it as base64",
            "the secret '{name}' on node {node} is not text: {file} is not valid UTF-8; store it base64-encoded"
        ),
        // Execution policy.
        new(
            "{type} work needs the connectors; install dcron-connectors beside dcrond, or name its folder in dcron.executor.connectors, "
                + "and restart the node",
            "{type} jobs require the connectors; install dcron-connectors next to dcrond, or set dcron.executor.connectors to its "
                + "directory, and restart the node"
        ),
        new(
            "no job may use {what*}, where the node keeps its {files*}",
            "jobs cannot use {what}, where the node stores its {files}"
        ),
        new("{setting} does not allow work of kind '{type}'", "{setting} does not allow the job type '{type}'"),
        new(
            "{setting} does not allow this job, by its labels; it allows {labels*}",
            "{setting} does not allow this job: its labels match none of {labels}"
        ),
        new(
            "{setting} does not allow this command, which has to be listed letter for letter",
            "{setting} does not allow this command: it must match an entry exactly"
        ),
        new(
            "{setting} does not allow commands for a shell, and {other} lists none; give the job work.arguments",
            "{setting} does not allow shell commands, and {other} is empty; use work.arguments instead"
        ),
        new(
            "{setting} does not allow the program '{program*}', and {other} lists none",
            "{setting} does not allow the program '{program}', and {other} is empty"
        ),
        new(
            "{setting} does not allow the program '{program*}' without its whole path",
            "{setting} does not allow the program '{program}' without an absolute path"
        ),
        new(
            "{setting} does not allow the program '{target*}', to which '{link*}' leads",
            "{setting} does not allow the program '{target}', which '{link}' resolves to"
        ),
        new(
            "{setting} does not allow the user '{user*}', as whom a job without work.user runs here; name another, or change that setting",
            "{setting} does not allow the user '{user}', this node's default; set work.user to another user, or change that setting"
        ),
        new(
            "{setting} does not allow the variable '{name*}' unless it lists that very name, since it can make an allowed program run other code",
            "{setting} does not allow the variable '{name}' unless it is listed explicitly, because it can inject code into an allowed program"
        ),
        new(
            "{setting} does not allow the node's own account, which would write the output files in '{path*}'; list that folder in {other}",
            "{setting} does not allow the node's own account, which would write the output files in '{path}'; add that directory to {other}"
        ),
        new("{setting} does not allow the address '{url*}", "{setting} does not allow the URL '{url}"),
        // HTTP.
        new("the host of {server} was not found: {error*}", "could not resolve the host name of {server}: {error}"),
        new("no secure connection to {server}: {error*}", "TLS connection to {server} failed: {error}"),
        new(
            "{server} closed the connection without a whole answer",
            "{server} closed the connection before the response was complete"
        ),
        new("no valid answer from {server}: {error*}", "no valid response from {server}: {error}"),
        new(
            "the answer broke off after {count} bytes: {error*}",
            "the response was interrupted after {count} bytes: {error}"
        ),
        new("stopped before the answer came", "stopped before the response arrived"),
        new("stopped while the answer was being read", "stopped while reading the response"),
        new(
            "the expected body is no regular expression that can be used here: {error*}",
            "expectedBody is not a supported regular expression: {error}"
        ),
        new(
            "the value of the header '{name*}' contains a line end or NUL",
            "the value of the header '{name}' contains a line break or NUL"
        ),
        new("'{name*}' is not a header's name", "'{name}' is not a valid header name"),
        new(
            "a key file is given without the certificate file that it belongs to",
            "a key file is set without its certificate file"
        ),
        new(
            "the CA file '{file*}' on node {node} holds no PEM certificate",
            "the CA file '{file}' on node {node} contains no PEM certificate"
        ),
        // Connectors.
        new("not confirmed; the end of the output says why", "not confirmed; see the end of the output for the reason"),
        new(
            "work.tls.caFile '{file*}' holds no certificate in PEM",
            "work.tls.caFile '{file}' contains no PEM certificate"
        ),
        new(
            "the broker has refused the message for {route*}; the queue may be full",
            "the broker rejected the message for {route}; the queue may be full"
        ),
        new(
            "the message for {route*} reached no queue; declare or bind one",
            "the message for {route} was not routed to any queue; declare or bind one"
        ),
        new(
            "the server offers no reflection, by which the node learns what the method takes; switch it on there",
            "the server does not support gRPC reflection, which is required to encode the request; enable it on the server"
        ),
        new("the server's reflection answers {status}: {detail*}", "gRPC reflection returned {status}: {detail}"),
        new(
            "the server's reflection lacks the imported file {file*}",
            "gRPC reflection did not return the imported file {file}"
        ),
        new(
            "the server describes the service by more than {count} files",
            "the service definition consists of more than {count} files"
        ),
        new(
            "{field} is no field of {type}, which has: {fields*}",
            "{field} is not a field of {type}; its fields are: {fields}"
        ),
        new("{field} is given beside {other}; keep one of them", "{field} and {other} are mutually exclusive"),
    ];
}

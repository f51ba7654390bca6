using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Core.Connectors;
using Dcron.Core.Work;
using static Dcron.Core.Documents.JobDocumentWriter;

namespace Dcron.Core.Documents;

/// <summary>Reads and writes the work of a document.</summary>
internal static class JobDocumentWork
{
    internal const int MaxVariables = 200;

    private const string Example = """{"kind": "shell", "command": "backup.sh"}""";

    private static readonly TextRule Command = new(64 * 1024, "backup.sh", Lines: true);
    internal static readonly TextRule Argument = new(64 * 1024, "--verbose", Lines: true, Empty: true);
    internal static readonly TextRule Content = new(256 * 1024, Lines: true, Empty: true);
    internal static readonly TextRule Value = new(32 * 1024, Lines: true, Empty: true);
    internal static readonly TextRule FilePath = new(4096, "/srv/backup");
    internal static readonly TextRule Name = new(64);

    // A lower limit would kill a shell at startup.
    private const long LeastMemory = 1L << 20;
    private const long MaxMemory = 1L << 50;

    // Dcron sets these for every job, and would silently overwrite a job's own values.
    private static readonly string[] ReservedVariables =
        ["DCRON_JOB", "DCRON_EXECUTION_ID", "DCRON_ATTEMPT", "DCRON_DUE_TIME", "DCRON_TRIGGER", "DCRON_NODE"];

    public static WorkSpec? Read(JobDocumentObject document)
    {
        if (!document.Has("work")) document.Wrong("work", "is missing", Example);
        if (document.Child("work", Example) is not { } work) return null;

        string[] kinds = [ShellWork.KindName, HttpWork.KindName, NoopWork.KindName, ForeignWork.KindName, .. ConnectorKind.Names];
        if (!work.Has("kind")) work.Wrong("kind", $"is missing; expected one of {string.Join(", ", kinds)}", ShellWork.KindName);
        switch (work.Text("kind", Name with { Example = ShellWork.KindName }))
        {
            case ShellWork.KindName: return Close(work, ReadShell(work));
            case HttpWork.KindName: return Close(work, JobDocumentHttp.ReadHttp(work));
            case NoopWork.KindName: return Close(work, new NoopWork());
            case ForeignWork.KindName: return Close(work, ReadForeign(work));
            case { } name when ConnectorKind.Find(name) is { } kind: return Close(work, JobDocumentConnectors.Read(work, kind));
            case { } other:
                work.Wrong("kind", $"must be one of {string.Join(", ", kinds)}, not '{TextRule.Shown(other)}'", NearestWord.Of(other, kinds) ?? kinds[0]);
                return null;
            case null: return null;
        }
    }

    public static void Write(Utf8JsonWriter writer, WorkSpec work)
    {
        writer.WriteStartObject("work");
        writer.WriteString("kind", work.Kind);
        switch (work)
        {
            case ShellWork shell: WriteShell(writer, shell); break;
            case HttpWork http: JobDocumentHttp.WriteHttp(writer, http); break;
            case ConnectorWork connector: JobDocumentConnectors.Write(writer, connector); break;
            case NoopWork: break;
            case ForeignWork foreign: WriteForeign(writer, foreign); break;
            default: throw new ArgumentOutOfRangeException(nameof(work), work.Kind, $"Job type {work.Kind} cannot be represented in a job document.");
        }

        writer.WriteEndObject();
    }

    private static WorkSpec? Close(JobDocumentObject work, WorkSpec? read)
    {
        work.Close();
        return read;
    }

    private static ShellWork ReadShell(JobDocumentObject work)
    {
        var (command, arguments) = (work.Has("command"), work.Has("arguments"));
        if (command && arguments) work.Wrong("arguments", "cannot be combined with command; remove one");
        if (!command && !arguments) work.Wrong("command", "is missing; a shell job needs either command or arguments", Command.Example);
        if (work.Has("shell") && arguments && !command)
            work.Wrong("shell", "cannot be combined with arguments, which run without a shell; omit it, or use command");

        var list = work.Texts("arguments", 1000, Argument, """["/usr/bin/backup", "--verbose"]""") ?? [];
        if (list is ["", ..]) work.Wrong("arguments[0]", "must name a program", "/usr/bin/backup");
        var (success, noRetry) = JobDocumentExitCodes.Read(work);
        return new ShellWork
        {
            Command = ReadCommand(work),
            Arguments = list,
            Shell = work.Text("shell", FilePath with { Example = "/bin/bash" }),
            WorkingDirectory = work.Text("workingDirectory", FilePath),
            Environment = work.Map("environment", MaxVariables, Value, """{"LANG": "C"}""", WrongVariable)
                ?? ImmutableSortedDictionary<string, string>.Empty,
            User = ReadUser(work),
            Stdin = work.Text("stdin", Content),
            MemoryLimit = ReadMemoryLimit(work),
            OutputEncoding = ReadEncoding(work),
            MarkStderr = work.Flag("markStderr") ?? false,
            Pam = work.Flag("pam") ?? false,
            SuccessExitCodes = success,
            NoRetryExitCodes = noRetry,
        };
    }

    private static void WriteShell(Utf8JsonWriter writer, ShellWork shell)
    {
        Text(writer, "command", shell.Command);
        if (!shell.Arguments.IsDefault) Texts(writer, "arguments", shell.Arguments);
        Text(writer, "shell", shell.Shell);
        Text(writer, "workingDirectory", shell.WorkingDirectory);
        Map(writer, "environment", shell.Environment);
        Text(writer, "user", shell.User);
        Text(writer, "stdin", shell.Stdin);
        if (shell.MemoryLimit is { } limit) writer.WriteString("memoryLimit", ByteSizeText.Format(limit));
        Text(writer, "outputEncoding", shell.OutputEncoding);
        if (shell.MarkStderr) writer.WriteBoolean("markStderr", true);
        if (shell.Pam) writer.WriteBoolean("pam", true);
        JobDocumentExitCodes.Write(writer, shell);
    }

    // Remove the CRs of Windows line endings, which a shell treats as part of the last word. Scripts that read Windows files can leave a trailing one.
    private static string? ReadCommand(JobDocumentObject work)
    {
        var command = work.Text("command", Command)?.Replace("\r\n", "\n", StringComparison.Ordinal).TrimEnd('\r');
        if (command is "") work.Wrong("command", "must not be empty", Command.Example);
        return command;
    }

    private static string? ReadEncoding(JobDocumentObject work)
    {
        var name = work.Text("outputEncoding", Name with { Example = "windows-1252" });
        if (name is not null && TextEncodings.Find(name) is null) work.Wrong("outputEncoding", "is not a known character encoding", "windows-1252");
        return name;
    }

    private static long? ReadMemoryLimit(JobDocumentObject work)
    {
        if (work.Text("memoryLimit", Name with { Example = "512MiB" }) is not { } text) return null;
        if (!ByteSizeText.TryParse(text, out var bytes)) work.Wrong("memoryLimit", $"is not a valid size: expected {ByteSizeText.Rule}", "512MiB");
        else if (bytes is < LeastMemory or > MaxMemory) work.Wrong("memoryLimit", $"must be from {ByteSizeText.Format(LeastMemory)} to {ByteSizeText.Format(MaxMemory)}", "512MiB");
        else return bytes;
        return null;
    }

    private static ForeignWork ReadForeign(JobDocumentObject work) => new()
    {
        Executor = ReadExecutor(work),
        Config = work.Map("config", 200, Content, """{"topic": "orders"}""", WrongKey) ?? ImmutableSortedDictionary<string, string>.Empty,
        Reason = work.Text("reason", Argument) ?? "",
    };

    private static void WriteForeign(Utf8JsonWriter writer, ForeignWork foreign)
    {
        Text(writer, "executor", foreign.Executor, "");
        Map(writer, "config", foreign.Config);
        Text(writer, "reason", foreign.Reason, "");
    }

    private static string ReadExecutor(JobDocumentObject work)
    {
        var name = work.Text("executor", Name with { Example = "gcppubsub", Empty = true }) ?? "";
        if (name.StartsWith(ConnectorWork.ExecutorPrefix, StringComparison.Ordinal))
            work.Wrong("executor", "is a placeholder from a node that is too old for this job type; export the job from a node that supports the type");
        return name;
    }

    private static string? ReadUser(JobDocumentObject work)
    {
        var user = work.Text("user", Name with { Example = "www-data" });
        if (user is not null && (user.StartsWith('-') || user.Any(c => char.IsWhiteSpace(c) || c is ':' or '/')))
            work.Wrong("user", "is not a valid user name", "www-data");
        return user;
    }

    private static string? WrongKey(string name) => new TextRule(256).Wrong(name);

    internal static string? WrongVariable(string name)
    {
        if (name.Length is 0 or > 256 || name.Any(c => c is '=' || char.IsControl(c)))
            return "is not a valid variable name: it must not be empty or contain '=' or control characters";
        return ReservedVariables.Contains(name) ? "is reserved: Dcron sets it for every job; choose another name" : null;
    }
}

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

    private static readonly TextRule CommandRule = new(64 * 1024, "backup.sh", Lines: true);
    internal static readonly TextRule ArgumentRule = new(64 * 1024, "--verbose", Lines: true, Empty: true);
    internal static readonly TextRule ContentRule = new(256 * 1024, Lines: true, Empty: true);
    internal static readonly TextRule VariableValueRule = new(32 * 1024, Lines: true, Empty: true);
    internal static readonly TextRule FilePathRule = new(4096, "/srv/backup");
    internal static readonly TextRule NameRule = new(64);

    // A lower limit would kill a shell at startup.
    private const long MinMemory = 1L << 20;
    private const long MaxMemory = 1L << 50;

    // Dcron sets these for every job, and would silently overwrite a job's own values.
    private static readonly string[] ReservedVariables =
    [
        "DCRON_JOB",
        "DCRON_EXECUTION_ID",
        "DCRON_ATTEMPT",
        "DCRON_DUE_TIME",
        "DCRON_TRIGGER",
        "DCRON_NODE",
    ];

    public static WorkSpec? Read(JsonObjectReader document)
    {
        document.ReportIfMissing("work", Example);
        if (document.ReadObject("work", Example) is not { } work)
            return null;

        string[] kinds =
        [
            ShellWork.KindName,
            HttpWork.KindName,
            NoopWork.KindName,
            ForeignWork.KindName,
            .. ConnectorKind.Names,
        ];
        if (!work.Has("kind"))
            work.AddProblem("kind", $"is missing; expected one of {string.Join(", ", kinds)}", ShellWork.KindName);
        switch (work.ReadString("kind", NameRule with { Example = ShellWork.KindName }))
        {
            case ShellWork.KindName:
                return FinishReading(work, ReadShell(work));
            case HttpWork.KindName:
                return FinishReading(work, JobDocumentHttp.ReadHttp(work));
            case NoopWork.KindName:
                return FinishReading(work, new NoopWork());
            case ForeignWork.KindName:
                return FinishReading(work, ReadForeign(work));
            case { } name when ConnectorKind.Find(name) is { } kind:
                return FinishReading(work, JobDocumentConnectors.Read(work, kind));
            case { } other:
                work.AddProblem(
                    "kind",
                    $"must be one of {string.Join(", ", kinds)}, not '{TextRule.ToPrintable(other)}'",
                    NearestWord.Find(other, kinds) ?? kinds[0]
                );
                return null;
            case null:
                return null;
        }
    }

    public static void Write(Utf8JsonWriter writer, WorkSpec work)
    {
        writer.WriteStartObject("work");
        writer.WriteString("kind", work.Kind);
        switch (work)
        {
            case ShellWork shell:
                WriteShell(writer, shell);
                break;
            case HttpWork http:
                JobDocumentHttp.WriteHttp(writer, http);
                break;
            case ConnectorWork connector:
                JobDocumentConnectors.Write(writer, connector);
                break;
            case NoopWork:
                break;
            case ForeignWork foreign:
                WriteForeign(writer, foreign);
                break;
            default:
                throw new ArgumentOutOfRangeException(
                    nameof(work),
                    work.Kind,
                    $"Job type {work.Kind} cannot be represented in a job document."
                );
        }

        writer.WriteEndObject();
    }

    private static WorkSpec? FinishReading(JsonObjectReader work, WorkSpec? read)
    {
        work.ReportUnknownMembers();
        return read;
    }

    private static ShellWork ReadShell(JsonObjectReader work)
    {
        var command = work.Has("command");
        var arguments = work.Has("arguments");
        if (command && arguments)
            work.AddProblem("arguments", "cannot be combined with command; remove one");
        if (!command && !arguments)
            work.AddProblem(
                "command",
                "is missing; a shell job needs either command or arguments",
                CommandRule.Example
            );
        if (work.Has("shell") && arguments && !command)
            work.AddProblem(
                "shell",
                "cannot be combined with arguments, which run without a shell; omit it, or use command"
            );

        var list = work.ReadStrings("arguments", 1000, ArgumentRule, """["/usr/bin/backup", "--verbose"]""") ?? [];
        if (list is ["", ..])
            work.AddProblem("arguments[0]", "must name a program", "/usr/bin/backup");
        var (success, noRetry) = JobDocumentExitCodes.Read(work);
        return new ShellWork
        {
            Command = ReadCommand(work),
            Arguments = list,
            Shell = work.ReadString("shell", FilePathRule with { Example = "/bin/bash" }),
            WorkingDirectory = work.ReadString("workingDirectory", FilePathRule),
            Environment = work.ReadMap(
                "environment",
                MaxVariables,
                VariableValueRule,
                """{"LANG": "C"}""",
                WhyInvalidVariableName
            ) ?? ImmutableSortedDictionary<string, string>.Empty,
            User = ReadUser(work),
            Stdin = work.ReadString("stdin", ContentRule),
            MemoryLimit = ReadMemoryLimit(work),
            OutputEncoding = ReadEncoding(work),
            MarkStderr = work.ReadBoolean("markStderr") ?? false,
            Pam = work.ReadBoolean("pam") ?? false,
            SuccessExitCodes = success,
            NoRetryExitCodes = noRetry,
        };
    }

    private static void WriteShell(Utf8JsonWriter writer, ShellWork shell)
    {
        WriteText(writer, "command", shell.Command);
        if (!shell.Arguments.IsDefault)
            WriteTexts(writer, "arguments", shell.Arguments);
        WriteText(writer, "shell", shell.Shell);
        WriteText(writer, "workingDirectory", shell.WorkingDirectory);
        WriteMap(writer, "environment", shell.Environment);
        WriteText(writer, "user", shell.User);
        WriteText(writer, "stdin", shell.Stdin);
        if (shell.MemoryLimit is { } limit)
            writer.WriteString("memoryLimit", ByteSizeText.Format(limit));
        WriteText(writer, "outputEncoding", shell.OutputEncoding);
        if (shell.MarkStderr)
            writer.WriteBoolean("markStderr", true);
        if (shell.Pam)
            writer.WriteBoolean("pam", true);
        JobDocumentExitCodes.Write(writer, shell);
    }

    // Remove the CRs of Windows line endings, which a shell treats as part of the last word. Scripts that read Windows
    // files can leave a trailing one.
    private static string? ReadCommand(JsonObjectReader work)
    {
        var command = work.ReadString("command", CommandRule)
            ?.Replace("\r\n", "\n", StringComparison.Ordinal)
            .TrimEnd('\r');
        if (command is "")
            work.AddProblem("command", "must not be empty", CommandRule.Example);
        return command;
    }

    private static string? ReadEncoding(JsonObjectReader work)
    {
        var name = work.ReadString("outputEncoding", NameRule with { Example = "windows-1252" });
        if (name is not null && TextEncodings.Find(name) is null)
            work.AddProblem("outputEncoding", "is not a known character encoding", "windows-1252");
        return name;
    }

    private static long? ReadMemoryLimit(JsonObjectReader work)
    {
        if (work.ReadString("memoryLimit", NameRule with { Example = "512MiB" }) is not { } text)
            return null;
        if (!ByteSizeText.TryParse(text, out var bytes))
            work.AddProblem("memoryLimit", $"is not a valid size: expected {ByteSizeText.Rule}", "512MiB");
        else if (bytes is < MinMemory or > MaxMemory)
            work.AddProblem(
                "memoryLimit",
                $"must be from {ByteSizeText.Format(MinMemory)} to {ByteSizeText.Format(MaxMemory)}",
                "512MiB"
            );
        else
            return bytes;
        return null;
    }

    private static ForeignWork ReadForeign(JsonObjectReader work) =>
        new()
        {
            Executor = ReadExecutor(work),
            Config = work.ReadMap("config", 200, ContentRule, """{"topic": "orders"}""", WhyInvalidKey)
                ?? ImmutableSortedDictionary<string, string>.Empty,
            Reason = work.ReadString("reason", ArgumentRule) ?? "",
        };

    private static void WriteForeign(Utf8JsonWriter writer, ForeignWork foreign)
    {
        WriteText(writer, "executor", foreign.Executor, "");
        WriteMap(writer, "config", foreign.Config);
        WriteText(writer, "reason", foreign.Reason, "");
    }

    private static string ReadExecutor(JsonObjectReader work)
    {
        var name = work.ReadString("executor", NameRule with { Example = "gcppubsub", Empty = true }) ?? "";
        if (name.StartsWith(ConnectorWork.ExecutorPrefix, StringComparison.Ordinal))
            work.AddProblem(
                "executor",
                "is a placeholder from a node that is too old for this job type; export the job from a node that supports the type"
            );
        return name;
    }

    private static string? ReadUser(JsonObjectReader work)
    {
        var user = work.ReadString("user", NameRule with { Example = "www-data" });
        if (user is not null && (user.StartsWith('-') || user.Any(c => char.IsWhiteSpace(c) || c is ':' or '/')))
            work.AddProblem("user", "is not a valid user name", "www-data");
        return user;
    }

    private static string? WhyInvalidKey(string name) => new TextRule(256).Validate(name);

    internal static string? WhyInvalidVariableName(string name)
    {
        if (name.Length is 0 or > 256 || name.Any(c => c is '=' || char.IsControl(c)))
            return "is not a valid variable name: it must not be empty or contain '=' or control characters";
        return ReservedVariables.Contains(name)
            ? "is reserved: Dcron sets it for every job; choose another name"
            : null;
    }
}

using Dcron.Core.Connectors;
using Dcron.Core.Work;
using static Dcron.Core.Documents.ValueFormats;

namespace Dcron.Core.Documents;

/// <summary>The <c>work</c> member of a job document, whose fields depend on its <c>kind</c>.</summary>
internal static class JobDocumentWork
{
    internal const int MaxVariables = 200;
    internal const string Example = """{"kind": "shell", "command": "backup.sh"}""";

    private static readonly TextRule CommandRule = new(64 * 1024, "backup.sh", AllowsLineBreaks: true);
    internal static readonly TextRule ArgumentRule = CommandRule with { Example = "--verbose", AllowsEmpty = true };
    internal static readonly TextRule ContentRule = new(256 * 1024, AllowsLineBreaks: true, AllowsEmpty: true);
    internal static readonly TextRule VariableValueRule = new(32 * 1024, AllowsLineBreaks: true, AllowsEmpty: true);
    internal static readonly TextRule FilePathRule = new(4096, "/srv/backup");
    internal static readonly TextRule NameRule = new(64);
    private static readonly TextRule UserRule = NameRule with { Example = "www-data" };
    private static readonly TextRule EncodingRule = NameRule with { Example = "windows-1252" };

    // A lower limit would kill a shell at startup.
    private const long MinMemoryBytes = 1L << 20;
    private const long MaxMemoryBytes = 1L << 50;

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

    public static readonly ValueFormat<WorkSpec> Format = new(Read, Write);
    private static readonly ValueFormat<string> EncodingFormat = Text(EncodingRule, WhyInvalidEncoding);
    private static readonly ValueFormat<long?> MemoryFormat = FormattedAsString(ReadMemoryLimit, ByteSizeText.Format);

    private static readonly DocumentFields<ShellWork> ShellFields = new DocumentFields<ShellWork>(new ShellWork())
        .Add("command", Text(ReadCommand), s => s.Command, (s, v) => s with { Command = v })
        .Add(
            "arguments",
            Strings(1000, ArgumentRule, """["/usr/bin/backup", "--verbose"]"""),
            s => s.Arguments,
            (s, v) => s with { Arguments = v }
        )
        .AddCheck(CheckProgram)
        .Add("shell", Text(FilePathRule with { Example = "/bin/bash" }), s => s.Shell, (s, v) => s with { Shell = v })
        .Add("workingDirectory", Text(FilePathRule), s => s.WorkingDirectory, (s, v) => s with { WorkingDirectory = v })
        .Add(
            "environment",
            Map(MaxVariables, VariableValueRule, """{"LANG": "C"}""", WhyInvalidVariableName),
            s => s.Environment,
            (s, v) => s with { Environment = v }
        )
        .Add("user", Text(UserRule, WhyInvalidUser), s => s.User, (s, v) => s with { User = v })
        .Add("stdin", Text(ContentRule), s => s.Stdin, (s, v) => s with { Stdin = v })
        .Add("memoryLimit", MemoryFormat, s => s.MemoryLimit, (s, v) => s with { MemoryLimit = v })
        .Add("outputEncoding", EncodingFormat, s => s.OutputEncoding, (s, v) => s with { OutputEncoding = v })
        .Add("markStderr", Flag, s => s.MarkStderr, (s, v) => s with { MarkStderr = v })
        .Add("pam", Flag, s => s.Pam, (s, v) => s with { Pam = v })
        .Add(
            "successExitCodes",
            ExitCodesFormat(min: 0),
            s => s.SuccessExitCodes,
            (s, v) => s with { SuccessExitCodes = v }
        )
        .Add(
            "noRetryExitCodes",
            ExitCodesFormat(min: 1),
            s => s.NoRetryExitCodes,
            (s, v) => s with { NoRetryExitCodes = v }
        )
        .AddCheck(CheckExitCodes)
        .SetReadOrder(first: ["arguments", "successExitCodes", "noRetryExitCodes"]);

    private static readonly DocumentFields<ForeignWork> ForeignFields = new DocumentFields<ForeignWork>(
        new ForeignWork()
    )
        .Add("executor", Text(ReadExecutor), f => f.Executor, (f, v) => f with { Executor = v })
        .Add(
            "config",
            Map(200, ContentRule, """{"topic": "orders"}""", new TextRule(256).Validate),
            f => f.Config,
            (f, v) => f with { Config = v }
        )
        .Add("reason", Text(ArgumentRule), f => f.Reason, (f, v) => f with { Reason = v });

    internal static string? WhyInvalidVariableName(string name)
    {
        if (name.Length is 0 or > 256 || name.Any(c => c is '=' || char.IsControl(c)))
            return "is not a valid variable name: it must not be empty or contain '=' or control characters";
        return ReservedVariables.Contains(name)
            ? "is reserved: Dcron sets it for every job; choose another name"
            : null;
    }

    private static WorkSpec? Read(JsonObjectReader document, string name)
    {
        if (document.ReadObject(name, Example) is not { } work)
            return null;

        string[] kinds =
        [
            ShellWork.KindName,
            HttpWork.KindName,
            NoopWork.KindName,
            ForeignWork.KindName,
            .. ConnectorKind.Names,
        ];
        work.ReportIfMissing("kind", ShellWork.KindName, $"is missing; expected one of {string.Join(", ", kinds)}");
        if (work.ReadString("kind", NameRule with { Example = ShellWork.KindName }) is not { } kind)
            return null;
        WorkSpec? spec = kind switch
        {
            ShellWork.KindName => ReadShell(work),
            HttpWork.KindName => JobDocumentHttp.Fields.Read(work),
            NoopWork.KindName => new NoopWork(),
            ForeignWork.KindName => ForeignFields.Read(work),
            _ => ConnectorKind.Find(kind) is { } connector ? JobDocumentConnectors.Read(work, connector) : null,
        };
        if (spec is null)
            work.AddProblem(
                "kind",
                $"must be one of {string.Join(", ", kinds)}, not '{TextRule.ToPrintable(kind)}'",
                NearestWord.Find(kind, kinds) ?? kinds[0]
            );
        else
            work.ReportUnknownMembers();
        return spec;
    }

    private static void Write(Utf8JsonWriter writer, WorkSpec work)
    {
        writer.WriteStartObject();
        writer.WriteString("kind", work.Kind);
        switch (work)
        {
            case ShellWork shell:
                ShellFields.Write(writer, shell);
                break;
            case HttpWork http:
                JobDocumentHttp.Fields.Write(writer, http);
                break;
            case ConnectorWork connector:
                JobDocumentConnectors.Write(writer, connector);
                break;
            case NoopWork:
                break;
            case ForeignWork foreign:
                ForeignFields.Write(writer, foreign);
                break;
            default:
                var message = $"Job type {work.Kind} cannot be represented in a job document.";
                throw new ArgumentOutOfRangeException(nameof(work), work.Kind, message);
        }

        writer.WriteEndObject();
    }

    private static ShellWork ReadShell(JsonObjectReader work)
    {
        var hasCommand = work.HasMember("command");
        var hasArguments = work.HasMember("arguments");
        const string missing = "is missing; a shell job needs either command or arguments";
        const string needless = "cannot be combined with arguments, which run without a shell; omit it, or use command";
        if (hasCommand && hasArguments)
            work.AddProblem("arguments", "cannot be combined with command; remove one");
        if (!hasCommand && !hasArguments)
            work.AddProblem("command", missing, CommandRule.Example);
        if (work.HasMember("shell") && hasArguments && !hasCommand)
            work.AddProblem("shell", needless);
        return ShellFields.Read(work);
    }

    private static void CheckProgram(JsonObjectReader work, ShellWork shell)
    {
        if (shell.Arguments is ["", ..])
            work.AddProblem("arguments[0]", "must name a program", "/usr/bin/backup");
    }

    // Removes the CRs of Windows line endings, which a shell treats as part of the last word. A trailing CR is removed
    // too, because a script that reads a Windows file can leave one.
    private static string? ReadCommand(JsonObjectReader work, string name)
    {
        var command = work.ReadString(name, CommandRule)?.Replace("\r\n", "\n", StringComparison.Ordinal).TrimEnd('\r');
        if (command is "")
            work.AddProblem(name, "must not be empty", CommandRule.Example);
        return command;
    }

    private static long? ReadMemoryLimit(JsonObjectReader work, string name)
    {
        if (work.ReadString(name, NameRule with { Example = "512MiB" }) is not { } text)
            return null;
        var isSize = ByteSizeText.TryParse(text, out var bytes);
        if (isSize && bytes is >= MinMemoryBytes and <= MaxMemoryBytes)
            return bytes;
        var message = isSize
            ? $"must be from {ByteSizeText.Format(MinMemoryBytes)} to {ByteSizeText.Format(MaxMemoryBytes)}"
            : $"is not a valid size: expected {ByteSizeText.FormatDescription}";
        work.AddProblem(name, message, "512MiB");
        return null;
    }

    private static ValueFormat<ImmutableArray<int>?> ExitCodesFormat(int min)
    {
        return ArrayOf(ReadCodes, (writer, code) => writer.WriteNumberValue(code));

        ImmutableArray<int>? ReadCodes(JsonObjectReader work, string name)
        {
            // Exit codes above Unix's limit of 255 are allowed, because Windows programs also return system error
            // codes, such as 3010 for "restart required".
            var codes = work.ReadIntegers(name, maxCount: 255, min, max: 65_535, example: 2);
            if (codes?.GroupBy(code => code).FirstOrDefault(group => group.Count() > 1) is { } repeated)
                work.AddProblem(name, $"lists {repeated.Key} twice; remove one");
            return codes;
        }
    }

    private static void CheckExitCodes(JsonObjectReader work, ShellWork shell)
    {
        if (shell.NoRetryExitCodes.Intersect(shell.SuccessExitCodes).ToList() is { Count: > 0 } shared)
            work.AddProblem(
                "noRetryExitCodes",
                $"shares {string.Join(", ", shared)} with successExitCodes; an exit code is either a success or a "
                    + "failure, so remove it from one list"
            );
    }

    private static string? ReadExecutor(JsonObjectReader work, string name)
    {
        var executor = work.ReadString(name, NameRule with { Example = "gcppubsub", AllowsEmpty = true });
        if (executor?.StartsWith(ConnectorWork.ExecutorPrefix, StringComparison.Ordinal) == true)
            work.AddProblem(
                name,
                "is a placeholder from a node that is too old for this job type; "
                    + "export the job from a node that supports the type"
            );
        return executor;
    }

    private static string? WhyInvalidEncoding(string name) =>
        TextEncodings.Find(name) is null ? "is not a known character encoding" : null;

    private static string? WhyInvalidUser(string user) =>
        user.StartsWith('-') || user.Any(c => char.IsWhiteSpace(c) || c is ':' or '/')
            ? "is not a valid user name"
            : null;
}

namespace Dcron.Node.Spool;

/// <summary>Ends the <c>crontab</c> command with a message on standard error.</summary>
internal sealed class CrontabException(string message, int exitCode = 1) : Exception(message)
{
    public int ExitCode => exitCode;
}

/// <summary>The command line of <c>crontab</c>. As with GNU getopt, options may be combined and may follow the
/// file.</summary>
internal sealed record CrontabArguments
{
    private const string Usage =
        "usage:\tcrontab [-u user] [-n] file\n\tcrontab [ -u user ] [ -i ] { -e | -l | -r }\n\n"
        + """
              file     replace the crontab with this file, or with standard input for -
              -n       only check the syntax
              -u user  use this user's crontab
              -e       edit the crontab
              -l       print the crontab
              -r       remove the crontab
              -i       ask before removing
              -h       show this help
            """;

    /// <summary>The letter of <c>-e</c>, <c>-l</c> or <c>-r</c>, or null to install <see cref="InputFile"/>.</summary>
    public char? OperationLetter { get; private init; }

    public string InputFile { get; private init; } = "-";

    public string? User { get; private init; }

    public bool AsksBeforeRemoving { get; private init; }

    public bool IsDryRun { get; private init; }

    /// <exception cref="CrontabException"/>
    public static CrontabArguments Parse(string[] args, CronFlavor flavor, bool isInputRedirected)
    {
        var parsed = new CrontabArguments();
        var rest = new Queue<string>(args);
        var files = new List<string>();
        while (rest.TryDequeue(out var word) && word != "--")
        {
            if (word is ['-', _, ..])
                parsed = parsed.WithOptions(word[1..], rest, flavor);
            else
                files.Add(word);
        }

        files.AddRange(rest);
        if (parsed.OperationLetter == 'T')
            parsed = parsed with { OperationLetter = null, IsDryRun = true };
        return (parsed.OperationLetter, files) switch
        {
            (null, [var file, ..]) => parsed with { InputFile = file },
            (null, _) when flavor.HasCronieCrontabOptions && isInputRedirected => parsed,
            (null, _) when args.Length > 0 => throw CreateUsageError("file name must be specified for replace"),
            (_, [_, ..]) => throw CreateUsageError("no arguments permitted after this option"),
            ('h', _) => throw new CrontabException(Usage),
            _ => parsed,
        };
    }

    private CrontabArguments WithOptions(string letters, Queue<string> rest, CronFlavor flavor)
    {
        var parsed = this;
        for (var i = 0; i < letters.Length; i++)
        {
            if (letters[i] == 'u' && (i + 1 < letters.Length || rest.Count > 0))
                return parsed with { User = i + 1 < letters.Length ? letters[(i + 1)..] : rest.Dequeue() };
            parsed = letters[i] switch
            {
                'i' => parsed with { AsksBeforeRemoving = true },
                'n' => parsed with { IsDryRun = true },
                'T' when !flavor.HasCronieCrontabOptions => throw CreateInvalidOptionError('T'),
                'e' or 'l' or 'r' or 'h' or 'T' when parsed.OperationLetter is null => parsed with
                {
                    OperationLetter = letters[i],
                },
                'e' or 'l' or 'r' or 'h' or 'T' => throw CreateUsageError("only one operation permitted"),
                'u' => throw CreateUsageError("unrecognized option", "crontab: option requires an argument -- 'u'\n"),
                var other => throw CreateInvalidOptionError(other),
            };
        }

        return parsed;
    }

    private static CrontabException CreateInvalidOptionError(char letter) =>
        CreateUsageError("unrecognized option", $"crontab: invalid option -- '{letter}'\n");

    private static CrontabException CreateUsageError(string problem, string before = "") =>
        new($"{before}crontab: usage error: {problem}\n{Usage}");
}

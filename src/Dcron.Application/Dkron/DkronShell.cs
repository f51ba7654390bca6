using System.Globalization;

namespace Dcron.Application.Dkron;

/// <summary>Converts the configuration of Dkron's shell executor to and from Dcron's.</summary>
internal static partial class DkronShell
{
    // Dkron sets this variable for every command.
    private const string JobNameVariable = "ENV_JOB_NAME";

    private const long MinMemoryBytes = 1L << 20;
    private const long MaxMemoryBytes = 1L << 50;

    private static readonly TimeSpan MinTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(30);
    private static readonly UTF8Encoding StrictUtf8 = new(
        encoderShouldEmitUTF8Identifier: false,
        throwOnInvalidBytes: true
    );

    /// <exception cref="FormatException">Dkron would accept the configuration, but every run would fail.</exception>
    /// <exception cref="DkronRefusal">The job must be rejected.</exception>
    public static DkronWork FromDkronJob(DkronJob job)
    {
        var notes = new List<string>();
        var timeout = ReadTimeout(job);
        var limit = ReadMemoryLimit(job);
        if (job.GetExecutorSetting("su")?.Contains(':') == true)
            throw new DkronRefusal(
                "Job validation failed: su names a group, which Dcron cannot set; give the user alone."
            );
        return new DkronWork(ReadCommand(job, limit, notes), timeout, [.. notes]);
    }

    public static ImmutableSortedDictionary<string, string> ToDkronConfig(ShellWork shell, JobDefinition job)
    {
        var config = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        config["command"] = shell.Command ?? ShellWords.Join(shell.Arguments);
        if (shell.Command is not null)
            config["shell"] = "true";
        var own = shell.Environment.Where(v => !(v.Key == JobNameVariable && v.Value == job.Name.Value)).ToList();
        if (own.Count > 0)
            config["env"] = string.Join(',', own.Select(v => $"{v.Key}={v.Value}"));
        if (shell.WorkingDirectory is { } folder)
            config["cwd"] = folder;
        if (shell.User is { } user)
            config["su"] = user;
        if (shell.Stdin is { } input)
            config["payload"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(input));
        if (shell.MemoryLimit is { } limit)
            config["mem_limit"] = limit.ToString(CultureInfo.InvariantCulture);
        if (job.Timeout is { } timeout)
            config["timeout"] = GoDuration.Format(timeout);
        return config.ToImmutable();
    }

    private static ShellWork ReadCommand(DkronJob job, long? limit, List<string> notes)
    {
        if (job.GetExecutorSetting("command") is not { } command)
            throw new FormatException("it has no command");
        var work = new ShellWork
        {
            WorkingDirectory = job.GetExecutorSetting("cwd"),
            User = job.GetExecutorSetting("su"),
            Stdin = ReadPayload(job),
            MemoryLimit = limit,
            Environment = ReadEnvironment(job, notes),
        };
        if (DkronJob.IsTrue(job.GetExecutorSetting("shell")))
            return work with { Command = command };

        var words = ShellWords.Split(command, out var cutAt);
        if (words.IsEmpty || words[0].Length == 0)
            throw new FormatException("the command names no program");
        if (cutAt is { } c)
            notes.Add(
                $"the command is cut at '{c}', as Dkron does: without a shell it has no meaning; set shell to true"
            );
        return work with { Arguments = words };
    }

    private static TimeSpan? ReadTimeout(DkronJob job)
    {
        if (job.GetExecutorSetting("timeout") is not { } text)
            return null;
        if (!GoDuration.TryParse(text, out var timeout))
            throw new DkronRefusal("Job validation failed: Error parsing job timeout value.");
        if (timeout <= TimeSpan.Zero)
            return null;
        // Clamp to the range that Dcron supports.
        return timeout < MinTimeout ? MinTimeout
            : timeout > MaxTimeout ? MaxTimeout
            : timeout;
    }

    private static long? ReadMemoryLimit(DkronJob job)
    {
        if (job.GetExecutorSetting("mem_limit") is not { } text)
            return null;
        var read = MemoryPattern().Match(text.Trim());
        var digits = read.Groups["number"].ValueSpan;
        var culture = CultureInfo.InvariantCulture;
        var isNumber = decimal.TryParse(digits, NumberStyles.AllowDecimalPoint, culture, out var number);
        if (!read.Success || !isNumber || number > MaxMemoryBytes)
            throw new DkronRefusal(
                "Job validation failed: Error parsing job memory limit value: it is a number of bytes, or a number and a unit such as 512MB."
            );
        var power = read.Groups["unit"].Value is { Length: > 0 } unit
            ? "BKMGT".IndexOf(char.ToUpperInvariant(unit[0]), StringComparison.Ordinal)
            : 0;
        for (var i = 0; i < power; i++)
            number *= 1024;
        // Raise a smaller limit to 1 MiB, because no process could run with less.
        return number <= 0 ? null : (long)Math.Clamp(number, MinMemoryBytes, MaxMemoryBytes);
    }

    private static string? ReadPayload(DkronJob job)
    {
        if (job.GetExecutorSetting("payload") is not { } payload)
            return null;
        try
        {
            return StrictUtf8.GetString(Base64Text.Decode(payload) ?? throw new FormatException());
        }
        catch (Exception e) when (e is FormatException or DecoderFallbackException)
        {
            throw new FormatException("the payload is not text in base64", e);
        }
    }

    private static ImmutableSortedDictionary<string, string> ReadEnvironment(DkronJob job, List<string> notes)
    {
        var variables = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var item in job.GetExecutorSetting("env")?.Split(',') ?? [])
        {
            var equals = item.IndexOf('=', StringComparison.Ordinal);
            if (equals > 0)
                variables[item[..equals]] = item[(equals + 1)..];
            else if (item.Length > 0)
                notes.Add($"'{item}' in env has no '=' and sets nothing");
        }

        variables[JobNameVariable] = job.Name;
        return variables.ToImmutable();
    }

    [GeneratedRegex(
        @"^(?<number>\d+(\.\d+)?)\s*(?<unit>[KMGT]?B|[KMGT])?$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        System.Threading.Timeout.Infinite
    )]
    private static partial Regex MemoryPattern();
}

namespace Dcron.SystemTests.EndToEnd;

/// <summary>The crontabs that Debian packages ship, as unpacked by <c>./build.sh deps</c>, and the expected result for
/// each line.</summary>
internal static class DebianCrontabs
{
    private const string SystemPath = "/usr/local/sbin:/usr/local/bin:/sbin:/bin:/usr/sbin:/usr/bin";

    /// <param name="Command">A prefix of the command. The full command is compared with the file.</param>
    /// <param name="Due">Whether the line is due at a given minute, independently of the cron parser.</param>
    /// <param name="PathVariable">The PATH that the file sets, or null.</param>
    public sealed record Line(
        string File,
        string Schedule,
        string Command,
        Func<DateTimeOffset, bool> Due,
        string? PathVariable = null
    );

    public static readonly Line[] KnownLines =
    [
        new(
            "cron-daemon-common/etc/crontab",
            "17 * * * *",
            "cd / && run-parts --report /etc/cron.hourly",
            t => t.Minute == 17,
            SystemPath
        ),
        new(
            "cron-daemon-common/etc/crontab",
            "25 6 * * *",
            "test -x /usr/sbin/anacron || { cd / && run-parts --report /etc/cron.daily; }",
            t => t is { Hour: 6, Minute: 25 },
            SystemPath
        ),
        new(
            "cron-daemon-common/etc/crontab",
            "47 6 * * 7",
            "test -x /usr/sbin/anacron || { cd / && run-parts --report /etc/cron.weekly; }",
            t => t is { DayOfWeek: DayOfWeek.Sunday, Hour: 6, Minute: 47 },
            SystemPath
        ),
        new(
            "cron-daemon-common/etc/crontab",
            "52 6 1 * *",
            "test -x /usr/sbin/anacron || { cd / && run-parts --report /etc/cron.monthly; }",
            t => t is { Day: 1, Hour: 6, Minute: 52 },
            SystemPath
        ),
        new(
            "anacron/etc/cron.d/anacron",
            "30 7-23 * * *",
            "[ -x /etc/init.d/anacron ] && if [ ! -d /run/systemd/system ]; then ",
            t => t is { Hour: >= 7, Minute: 30 },
            SystemPath
        ),
        new(
            "certbot/etc/cron.d/certbot",
            "0 */12 * * *",
            @"test -x /usr/bin/certbot -a \! -d /run/systemd/system && perl -e ",
            t => t is { Hour: 0 or 12, Minute: 0 },
            SystemPath
        ),
        new(
            "mdadm/etc/cron.d/mdadm",
            "57 0 * * 0",
            "if [ -x /usr/share/mdadm/checkarray ] && [ $(date +%d) -le 7 ]; then /usr/share/mdadm/checkarray ",
            t => t is { DayOfWeek: DayOfWeek.Sunday, Hour: 0, Minute: 57 }
        ),
        new(
            "sysstat/etc/cron.d/sysstat",
            "5-55/10 * * * *",
            "command -v debian-sa1 > /dev/null && debian-sa1 1 1",
            t => t.Minute % 10 == 5,
            "/usr/lib/sysstat:/usr/sbin:/usr/sbin:/usr/bin:/sbin:/bin"
        ),
        new(
            "sysstat/etc/cron.d/sysstat",
            "59 23 * * *",
            "command -v debian-sa1 > /dev/null && debian-sa1 60 2",
            t => t is { Hour: 23, Minute: 59 },
            "/usr/lib/sysstat:/usr/sbin:/usr/sbin:/usr/bin:/sbin:/bin"
        ),
        new(
            "php-common/etc/cron.d/php",
            "09,39 * * * *",
            "[ -x /usr/lib/php/sessionclean ] && if [ ! -d /run/systemd/system ]; then /usr/lib/php/sessionclean; fi",
            t => t.Minute is 9 or 39
        ),
        new(
            "e2fsprogs/etc/cron.d/e2scrub_all",
            "30 3 * * 0",
            "test -e /run/systemd/system || SERVICE_MODE=1 /usr/lib/",
            t => t is { DayOfWeek: DayOfWeek.Sunday, Hour: 3, Minute: 30 }
        ),
        new(
            "e2fsprogs/etc/cron.d/e2scrub_all",
            "10 3 * * *",
            "test -e /run/systemd/system || SERVICE_MODE=1 /sbin/e2scrub_all -A -r",
            t => t is { Hour: 3, Minute: 10 }
        ),
    ];

    public static string Folder { get; } = TestCache.PathOf("debian-crontabs");

    public static string Anacrontab => System.IO.Path.Combine(Folder, "anacron", "etc", "anacrontab");

    public static bool IsDebian => File.Exists("/usr/bin/dpkg");

    /// <summary>Every file in etc/cron.d and every etc/crontab of the packages, by its path below
    /// <see cref="Folder"/>.</summary>
    /// <exception cref="InvalidOperationException">A package is missing.</exception>
    public static IReadOnlyList<string> SystemFiles()
    {
        var absent = KnownLines
            .Select(l => l.File)
            .Where(f => !File.Exists(System.IO.Path.Combine(Folder, f)))
            .Distinct()
            .ToList();
        if (absent.Count > 0)
            throw new InvalidOperationException(
                $"{string.Join(", ", absent)} not found under {Folder}: run ./build.sh deps"
            );
        return
        [
            .. Directory
                .GetDirectories(Folder)
                .Select(package => System.IO.Path.Combine(package, "etc"))
                .SelectMany(etc =>
                    GetFilesOrEmpty(System.IO.Path.Combine(etc, "cron.d"), "*").Concat(GetFilesOrEmpty(etc, "crontab"))
                )
                .Where(f => !System.IO.Path.GetFileName(f).StartsWith('.'))
                .Select(f => System.IO.Path.GetRelativePath(Folder, f))
                .Order(),
        ];
    }

    /// <summary>The number and text of each line that is not blank, a comment or a variable.</summary>
    public static IReadOnlyList<(int Number, string Text)> JobLines(string file)
    {
        var lines = File.ReadAllLines(System.IO.Path.Combine(Folder, file))
            .Select((text, i) => (Number: i + 1, Text: text.Trim()));
        return [.. lines.Where(line => line.Text.Length > 0 && line.Text[0] != '#' && !IsVariable(line.Text))];

        static bool IsVariable(string text) =>
            System.Text.RegularExpressions.Regex.IsMatch(text, @"^\w+\s*=", default, TimeSpan.FromSeconds(1));
    }

    private static string[] GetFilesOrEmpty(string folder, string pattern) =>
        Directory.Exists(folder) ? Directory.GetFiles(folder, pattern) : [];
}

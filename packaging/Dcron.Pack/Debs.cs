using System.IO.Compression;
using System.Text;

namespace Dcron.Pack;

/// <summary>Builds the dcron, dcron-connectors and dcron-cron packages from packaging/debian. It does not use dpkg, so
/// it works on any machine.</summary>
internal sealed class Debs(Plan plan, string platform, string architecture)
{
    // dpkg unpacks the files here, but no program runs from this directory. The postinst script hard-links them into a
    // version directory, and switches to it atomically.
    private const string InstallStagingDirectory = "usr/lib/dcron/unpacked";

    // A systemd drop-in cannot remove a dependency. So the unit's network dependency is in this separate file, which
    // the dcron-cron package replaces with dpkg-divert.
    private const string SystemdDropInPath = "usr/lib/systemd/system/dcrond.service.d/startup.conf";

    public void WriteAllPackages(Entry[] help)
    {
        Entry[] settings =
        [
            Entry.FromSourceFile("etc/dcron/node.conf", "debian/node.conf"),
            Entry.FromScript("etc/init.d/dcrond", "debian/dcrond.init"),
            Entry.FromSourceFile("etc/logrotate.d/dcrond", "debian/dcrond.logrotate"),
        ];
        Entry[] control =
        [
            Entry.FromText("conffiles", string.Concat(settings.Select(entry => $"/{entry.Name}\n"))),
            Entry.FromText("triggers", $"interest-noawait /{InstallStagingDirectory}/connectors\n"),
            .. CreateMaintainerScriptEntries("", "preinst", "postinst", "prerm", "postrm"),
        ];
        Write(
            "dcron",
            control,
            [
                .. settings,
                .. Entry.FromDirectory(InstallStagingDirectory, plan.GetLayoutDirectory(platform)),
                .. help.Select(entry => entry.InDirectory("usr")),
                .. Entry
                    .FromDirectory("usr/share/doc/dcron", "docs")
                    .Where(page => !page.Name.Contains("/images/", StringComparison.Ordinal)),
                Entry.FromText(
                    "usr/lib/systemd/system/dcrond.service",
                    string.Concat(ReadUnitLines().Where(line => !IsNetworkDependencyLine(line)))
                ),
                Entry.FromText(
                    SystemdDropInPath,
                    "[Unit]\n" + string.Concat(ReadUnitLines().Where(IsNetworkDependencyLine))
                ),
                Entry.CreateSymlink("usr/bin/dcron", "../lib/dcron/current/dcron"),
                Entry.CreateSymlink("usr/bin/dcrond", "../lib/dcron/current/dcrond"),
            ]
        );
        Write(
            "dcron-connectors",
            [],
            [
                .. Entry.FromDirectory(
                    $"{InstallStagingDirectory}/connectors",
                    plan.GetPublishDirectory("Dcron.Connectors", platform)
                ),
            ]
        );
        Write(
            "dcron-cron",
            [
                Entry.FromText("conffiles", "/etc/pam.d/dcron-cron\n"),
                .. CreateMaintainerScriptEntries("dcron-cron.", "preinst", "postinst", "postrm"),
            ],
            [
                Entry.FromSourceFile("etc/pam.d/dcron-cron", "debian/dcron-cron.pam"),
                Entry.FromSourceFile(SystemdDropInPath, "debian/dcron-cron.conf"),
                // crontab is a symlink, because removing cron leaves a dpkg-statoverride that would make a regular file
                // setgid.
                Entry.CreateSymlink("usr/bin/crontab", "dcrond"),
                Entry
                    .FromSourceFile("usr/share/man/man1/crontab.1", "debian/crontab.1")
                    .ToGzipped(CompressionLevel.SmallestSize),
            ]
        );
    }

    private static IEnumerable<Entry> CreateMaintainerScriptEntries(string prefix, params string[] names) =>
        from name in names
        let functions = File.ReadAllText("packaging/debian/functions").TrimEnd()
        let script = File.ReadAllText($"packaging/debian/{prefix}{name}")
            .Replace("#FUNCTIONS#", functions, StringComparison.Ordinal)
        select Entry.FromText(name, script) with
        {
            Mode = Entry.ExecutableMode,
        };

    private static bool IsNetworkDependencyLine(string line) =>
        line.EndsWith("=network-online.target\n", StringComparison.Ordinal);

    // Omits the header comment, which describes manual installation.
    private static IEnumerable<string> ReadUnitLines() =>
        File.ReadLines("packaging/dcrond.service")
            .SkipWhile(line => line.StartsWith('#'))
            .Select(line =>
                line.Replace("/opt/dcron/dcrond/dcrond", "/usr/bin/dcrond", StringComparison.Ordinal) + "\n"
            );

    private static Entry CreateLintianOverridesEntry(string package) =>
        Entry.FromSourceFile($"usr/share/lintian/overrides/{package}", "debian/lintian-overrides");

    private void Write(string package, Entry[] control, Entry[] data)
    {
        data =
        [
            Entry.FromSourceFile($"usr/share/doc/{package}/copyright", "debian/copyright"),
            CreateLintianOverridesEntry(package),
            .. data,
        ];
        var fields = new StringBuilder(File.ReadAllText($"packaging/debian/{package}.control"))
            .Replace("@VERSION@", Plan.Version)
            .Replace("@ARCHITECTURE@", architecture)
            .Replace("@SIZE@", $"{data.Sum(entry => (entry.Length / 1024) + 1)}");
        var sums = data.Where(entry =>
                entry.SymlinkTarget is null && entry.Name.StartsWith("usr/", StringComparison.Ordinal)
            )
            .Select(e => $"{e.ComputeMd5()}  {e.Name}\n");
        control =
        [
            Entry.FromText("control", fields.ToString()),
            Entry.FromText("md5sums", string.Concat(sums)),
            .. control,
        ];

        var parts = Path.Combine(plan.WorkDirectory, $"deb-{architecture}");
        Directories.Recreate(parts);
        var path = plan.GetPackagePath($"{package}_{Plan.Version}_{architecture}.deb");
        WriteArArchive(
            path,
            Entry.FromText("debian-binary", "2.0\n"),
            WriteTarMember("control", control),
            WriteTarMember("data", data)
        );
        Directories.Delete(parts);

        Entry WriteTarMember(string name, Entry[] entries) =>
            Tar.Write(
                Path.Combine(parts, name + ".tar.gz"),
                entries.Select(entry => entry.InDirectory(".")),
                plan.Compression
            );
    }

    private static void WriteArArchive(string path, params Entry[] members)
    {
        using var file = File.Create(path);
        file.Write("!<arch>\n"u8);
        foreach (var member in members)
        {
            file.Write(
                Encoding.ASCII.GetBytes(
                    $"{member.Name, -16}{Entry.BuildTimestamp.ToUnixTimeSeconds(), -12}0     0     100644  {member.Length, -10}`\n"
                )
            );
            member.CopyTo(file);
            if (member.Length % 2 == 1)
                file.Write("\n"u8);
        }
    }
}

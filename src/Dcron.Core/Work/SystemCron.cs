namespace Dcron.Core.Work;

/// <summary>The cron daemon installed on this machine, or else its distribution's default.</summary>
/// <param name="SpoolDirectory">The directory of the users' crontabs. It depends on the distribution and not on the
/// daemon: Debian's cronie package uses the spool of Debian's cron.</param>
public sealed record SystemCron(CronFlavor Flavor, string SpoolDirectory)
{
    public static SystemCron Detect(string root = "/")
    {
        var shipped = CronFlavor.Detect(ReadOsRelease(root));
        var hasCronie = File.Exists(Path.Join(root, "usr/bin/cronnext"));
        var flavor = hasCronie && shipped != CronFlavor.Suse ? CronFlavor.Cronie : shipped;
        return new SystemCron(flavor, shipped.SpoolDirectory);
    }

    private static string ReadOsRelease(string root)
    {
        try
        {
            string[] places = [Path.Join(root, "etc/os-release"), Path.Join(root, "usr/lib/os-release")];
            return Array.Find(places, File.Exists) is { } file ? File.ReadAllText(file) : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}

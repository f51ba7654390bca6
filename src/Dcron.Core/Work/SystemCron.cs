namespace Dcron.Core.Work;

/// <summary>The cron that this machine has, or that its distribution ships.</summary>
/// <param name="Spool">The distribution decides it: Debian's package of cronie keeps the spool of Debian's cron.</param>
public sealed record SystemCron(CronFlavor Flavor, string Spool)
{
    public static SystemCron Detect(string root = "/")
    {
        var shipped = CronFlavor.Detect(ReadOsRelease(root));
        var hasCronie = File.Exists(Path.Join(root, "usr/bin/cronnext"));
        return new SystemCron(hasCronie && shipped != CronFlavor.Suse ? CronFlavor.Cronie : shipped, shipped.Spool);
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

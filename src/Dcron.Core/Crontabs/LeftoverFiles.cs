namespace Dcron.Core.Crontabs;

/// <summary>Files that editors and package managers leave behind. They rely on cron to ignore them, so skipping one
/// needs no warning.</summary>
public static class LeftoverFiles
{
    private static readonly string[] Extensions =
    [
        ".dpkg",
        ".ucf",
        ".rpmnew",
        ".rpmorig",
        ".rpmsave",
        ".bak",
        ".old",
        ".orig",
        ".disabled",
        ".tmp",
    ];

    public static bool IsLeftover(string name) =>
        name is ['.' or '#', ..] or [.., '~']
        || name.Any(char.IsControl)
        || Extensions.Contains(Path.GetExtension(name).Split('-')[0]);

    /// <summary>Whether a skipped file's name says that it is not meant to run.</summary>
    public static bool IsMeantToBeSkipped(string path) =>
        Path.GetExtension(path) is ".md" or ".example" or ".sample" or ".dist" or ".off" or ".save";
}

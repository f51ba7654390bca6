namespace Dcron.Pack;

internal static class Folders
{
    public static void Delete(string folder)
    {
        if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
    }

    public static void Empty(string folder)
    {
        Delete(folder);
        Directory.CreateDirectory(folder);
    }
}

namespace Dcron.Pack;

internal static class Directories
{
    public static void Delete(string folder)
    {
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
    }

    public static void Recreate(string folder)
    {
        Delete(folder);
        Directory.CreateDirectory(folder);
    }
}

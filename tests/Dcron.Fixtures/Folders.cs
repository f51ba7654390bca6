namespace Dcron.Fixtures;

internal static class Folders
{
    /// <summary>Deletes a directory recursively, and retries while children of a killed node still write to
    /// it.</summary>
    public static Task DeleteAsync(string folder) => Until.TrueAsync($"{folder} is deleted", () =>
        {
            if (Directory.Exists(folder))
                Directory.Delete(folder, recursive: true);
            return true;
        });
}

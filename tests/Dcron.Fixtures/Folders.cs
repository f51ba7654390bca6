namespace Dcron.Fixtures;

/// <summary>Folders of processes that a test has ended.</summary>
internal static class Folders
{
    /// <summary>Deletes a folder with all that is in it, also where what a killed node had started still writes into it.</summary>
    public static Task DeleteAsync(string folder) => Until.TrueAsync($"{folder} is deleted", () =>
    {
        if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
        return true;
    });
}

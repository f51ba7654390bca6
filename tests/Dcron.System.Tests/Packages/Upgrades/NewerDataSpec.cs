namespace Dcron.SystemTests.Packages.Upgrades;

public sealed class NewerDataSpec
{
    [Fact]
    public async Task Rejects_a_data_directory_of_a_newer_release_without_changing_it()
    {
        await using var store = await Store.StartAsync(Store.Sqlite);
        await using var machine = new Machine("a", store);
        var files = new Dictionary<string, string> { ["format"] = "2\n", ["a.starts"] = "a line of tomorrow\n" };
        foreach (var (name, text) in files)
            File.WriteAllText(Path.Combine(machine.DataDirectory, name), text);

        var ended = await machine.CreateNodeCommand(await Machine.GetCurrentReleaseAsync()).RunAsync();

        Assert.Equal(73, ended.ExitCode);
        Assert.Contains("has format 2, written by a newer dcrond", ended.CombinedOutput);
        Assert.Equal(
            files,
            Directory
                .GetFileSystemEntries(machine.DataDirectory)
                .ToDictionary(path => Path.GetFileName(path), File.ReadAllText)
        );
    }
}

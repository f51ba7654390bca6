namespace Dcron.Cli.Tests;

public sealed class ChangePreviewSpec : ApiSpec
{
    private const string Yearly = """{"schedule": "@yearly", "work": {"kind": "noop"}}""";

    [Fact]
    public async Task A_delete_preview_lists_every_matching_job_even_if_it_is_not_due_soon()
    {
        await Host.PutJobAsync("yearly", Yearly);
        await Host.PutJobAsync("daily", Backup);

        Assert.Equal(new CliRun(0, "daily\nyearly\n", ""), await RunAsync("delete --all --dry-run -o name"));
        Assert.Equal(new CliRun(0, "daily\n", ""), await RunAsync("delete --search backup --dry-run -o name"));
        Assert.Empty(Client.Deleted);
    }

    [Fact]
    public async Task Name_output_prints_a_node_name_without_a_type_prefix() =>
        Assert.Equal("a\n", (await RunAsync("drain a --dry-run -o name")).Out);

    [Fact]
    public async Task An_undo_preview_omits_a_job_that_was_edited_after_the_change()
    {
        foreach (var name in new[] { "j", "k" })
            await Host.PutJobAsync(name, Backup);
        var id = (await RunAsync("edit --all --set-minute 5 --yes -o name")).Out.Trim();
        await Host.PutJobAsync("k", Yearly);

        Assert.Equal("j\n", (await RunAsync($"undo {id} --dry-run -o name")).Out);
    }

    [Fact]
    public async Task Name_output_fails_when_an_older_server_omits_job_names_from_the_preview()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (200, """{"title":"Delete j","steps":1,"impacts":[],"leftOut":[]}""")
        );

        var names = await server.RunAsync("change", "delete", "j", "--dry-run", "-o", "name");
        var table = await server.RunAsync("change", "delete", "j", "--dry-run");

        Assert.Equal(
            new CliRun(
                1,
                "",
                "dcron: This server does not list the names in a preview. Upgrade it, or omit --output name.\n"
            ),
            names
        );
        Assert.Equal(new CliRun(0, "Delete j. No scheduled runs in the next 24 hours are affected.\n", ""), table);
    }

    private Task<CliRun> RunAsync(string line) =>
        CliRun.RunAsync(["change", .. line.Split(' ')], endpointVariable: Host.Http.BaseAddress!.ToString());
}

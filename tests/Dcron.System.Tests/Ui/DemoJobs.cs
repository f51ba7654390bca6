namespace Dcron.SystemTests.Ui;

/// <summary>Jobs as people have them, so that pictures of the pages show something: some run, some fail, one is paused, and one cannot run.</summary>
internal static class DemoJobs
{
    public static async Task PutAsync(TestNode node)
    {
        await PutAsync(node, "nightly-backup", "Everything under /srv, to the other site", "0 3 * * *", "echo backed up", "ops", timezone: "Europe/Berlin");
        await PutAsync(node, "invoices", "Writes and sends the day's invoices", "*/5 * * * *", "sleep 1; echo 412 invoices", "billing");
        await PutAsync(node, "payroll", "Pays the salaries", "0 6 25 * *", "echo paid", "billing", timezone: "Europe/Berlin");
        await PutAsync(node, "refresh-prices", "Prices from the suppliers, as agreed in https://intranet.example.org/purchasing/agreements/suppliers-of-the-shop/2026", "@every 10s", "echo refreshed", "shop");
        await PutAsync(node, "import-orders", "Orders of the old shop", "@every 15s", "echo 'no connection to the old shop'; exit 3", "shop");
        await PutAsync(node, "search-index", "Builds the search index anew", "@every 1m", "for i in $(seq 40); do echo \"part $i of 40\"; sleep 1; done", "shop");
        await PutAsync(node, "clean-up", "Removes files that nobody needs", "30 4 * * 0", "echo clean", "ops");
        await PutAsync(node, "certificates", "Renews certificates", "0 */12 * * *", "echo still good for 60 days", "ops");
        await node.PutJobAsync("recommendations", new { description = "Learns what people buy together", schedule = "0 2 * * *", work = new { kind = "shell", command = "echo learned" }, target = new { tags = new { gpu = "a100" } } });
        using var paused = await node.Http.PostAsync("/api/jobs/clean-up/pause", Json("""{"reason": "The disk is being replaced", "by": "Ada"}"""));
        paused.EnsureSuccessStatusCode();
    }

    private static Task PutAsync(TestNode node, string name, string description, string schedule, string command, string team, string timezone = "UTC") =>
        node.PutJobAsync(name, new { description, schedule, timezone, work = new { kind = "shell", command }, labels = new { team } });

    private static StringContent Json(string text) => new(text, System.Text.Encoding.UTF8, "application/json");
}

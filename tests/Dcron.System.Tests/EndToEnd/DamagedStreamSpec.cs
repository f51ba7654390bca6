using Npgsql;
using static Dcron.Fixtures.TestMachine;

namespace Dcron.SystemTests.EndToEnd;

public sealed class DamagedStreamSpec(SharedPostgres postgres)
{
    // The cases run together, because each waits for the minute that a starting node allows its store.
    [Fact]
    public Task The_channel_and_the_CLI_name_the_stream_and_the_remedy_with_authentication_enabled() =>
        Task.WhenAll(CheckAsync("scheduler"), CheckAsync("partition-0"));

    private async Task CheckAsync(string stream)
    {
        using var webhook = new WebhookReceiver();
        await using var machine = new TestMachine("a");
        var database = await postgres.CreateDatabaseAsync();
        var setting = $"dcron.postgresql.connection-string={database}";
        AssertSucceeded(await machine.InitAsync("--store", "postgresql", "--set", setting));
        await machine.StartAsync();
        AssertSucceeded(await machine.DcronAsync($"alert channel set ops type=webhook url={webhook.Address}"));
        await machine.StopAsync();
        await AppendDamagedEntryAsync(database, stream);

        await using var node = new InProcessNode(await machine.LoadAsync());

        var expected = $"stream '{stream}'.*Restore the store from a backup";
        await Until.TrueAsync(
            "the channel is notified",
            () => webhook.Received.Any(IsStoreAlert),
            () => node.CombinedOutput
        );
        Assert.Matches(expected, webhook.Received.First(IsStoreAlert));
        var runs = await Task.WhenAll(machine.DcronAsync("doctor"), machine.DcronAsync("status"));
        Assert.Matches($"^Cause .*stream '{stream}'", runs[0].Out);
        Assert.All(runs, run => Assert.Matches(expected, run.Out));

        static bool IsStoreAlert(string body) => body.Contains("store-trouble", StringComparison.Ordinal);
    }

    // Damage to an existing entry would go unread if a snapshot covers it.
    private static async Task AppendDamagedEntryAsync(string database, string stream)
    {
        await using var source = NpgsqlDataSource.Create(database);
        await using var command = source.CreateCommand(
            """
            INSERT INTO journal (persistence_id, sequence_number, message, deleted, created, manifest, identifier, writer_uuid)
            SELECT persistence_id, sequence_number + 1, '\xffffff', deleted, created, manifest, identifier, writer_uuid
            FROM journal WHERE persistence_id = $1 ORDER BY sequence_number DESC LIMIT 1
            """
        );
        command.Parameters.AddWithValue(stream);
        Assert.Equal(1, await command.ExecuteNonQueryAsync());
    }
}

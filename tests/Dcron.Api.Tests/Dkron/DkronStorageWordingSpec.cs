using System.Reflection;
using System.Security.Authentication;
using Akka.Persistence.Etcd;
using Akka.Persistence.Etcd.Client;
using Dcron.Api.Dkron;
using Dcron.Storage.Etcd;
using Dcron.Storage.Sql;
using Grpc.Core;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Dcron.Api.Tests.Dkron;

/// <summary>Checks that the store errors quoted in a <c>/v1</c> 503 response keep their released text, as
/// <see cref="DkronWordingSpec"/> does for other errors. Most cannot be provoked on demand, so the tests pass the
/// driver's exception to the store's non-public method that builds the message.</summary>
public sealed class DkronStorageWordingSpec : IDisposable
{
    private const string ConnectionStringSetting = "dcron.postgresql.connection-string.";

    private readonly string directory = Directory.CreateTempSubdirectory("dcron-wording-").FullName;

    [Theory]
    [InlineData(
        14,
        "cannot be opened: the folder DIR does not exist. Create it, or set dcron.data-dir to one that exists."
    )]
    [InlineData(
        8,
        "cannot be opened or written by user 'USER'. Give that user the folder DIR and the files in it, or set dcron.data-dir to another."
    )]
    [InlineData(26, "is not an SQLite database. Move the file away, or set dcron.data-dir to another folder.")]
    [InlineData(
        11,
        "is damaged. Stop the node, move the file away (the history starts anew; no job is lost with it), or restore it from a backup."
    )]
    [InlineData(13, "cannot grow: the disk is full. Make room; writing goes on by itself.")]
    [InlineData(
        5,
        "is locked by another process. Only one dcrond may use a data folder: stop the other, or give it a dcron.data-dir of its own."
    )]
    public async Task Keeps_the_released_message_for_SQLite_errors(int code, string released)
    {
        var missing = Path.Combine(directory, "missing");
        await using var history = new SqliteHistory(missing);

        Assert.Equal(
            $"The history in {Path.Combine(missing, "history.db")} {released.Replace("USER", Environment.UserName).Replace("DIR", missing)}",
            GetReleasedMessage(history, new SqliteException("x", code))
        );
    }

    [Theory]
    [InlineData("timeout", "did not answer in time. See whether the server is overloaded or the network cut.")]
    [InlineData("28P01", "refused user 'u': x. Correct the user name or the password in " + ConnectionStringSetting)]
    [InlineData(
        "3D000",
        "cannot be opened: the server has no such database. Create it (createdb d), or correct "
            + ConnectionStringSetting
    )]
    [InlineData("42501", "refused: x. Grant user 'u' the right to create and use tables there.")]
    [InlineData("53100", "cannot grow: the server's disk is full. Make room; writing goes on by itself.")]
    [InlineData(
        "53300",
        "has no connection left. Raise the server's max_connections, or lower 'Maximum Pool Size' in "
            + ConnectionStringSetting
    )]
    public async Task Keeps_the_released_message_for_PostgreSQL_errors(string state, string released)
    {
        await using var history = new PostgreSqlHistory("Host=db.example;Username=u;Database=d");
        Exception fault =
            state == "timeout" ? new TimeoutException() : new PostgresException("x", "ERROR", "ERROR", state);

        Assert.Equal(
            $"The history in PostgreSQL at db.example:5432, database d {released}",
            GetReleasedMessage(history, fault)
        );
    }

    [Theory]
    [InlineData(
        "no leader",
        "Check that a majority of the etcd members runs, and that akka.persistence.etcd.endpoints names them."
    )]
    [InlineData(
        "deadline",
        "No answer in time (akka.persistence.etcd.deadline is 9 s): check the members' load, disk and network."
    )]
    [InlineData(
        "database space exceeded",
        "The database is at its quota: compact, 'etcdctl defrag' every member, then 'etcdctl alarm disarm'; or raise --quota-backend-bytes."
    )]
    [InlineData("user name is empty", "This etcd wants a user: set akka.persistence.etcd.username and password.")]
    [InlineData(
        "invalid user ID or password",
        "Check akka.persistence.etcd.username ('u') and password, and whether etcd's authentication is on."
    )]
    [InlineData(
        "permission denied",
        "Grant 'u' read and write on the prefix '/p/': etcdctl role grant-permission ROLE --prefix=true readwrite /p/"
    )]
    [InlineData(
        "tls: tls",
        "Check akka.persistence.etcd.tls: ca-file ('') must have signed the members' certificates, which must name the host; "
            + "certificate-file where etcd asks for one."
    )]
    [InlineData(
        "too many operations",
        "Raise --max-txn-ops or --max-request-bytes of etcd, or lower max-operations or max-transaction-size of the plugin."
    )]
    [InlineData(
        "rpc not supported for learner",
        "It is a learner: promote it (etcdctl member promote), or leave it out of the endpoints until then."
    )]
    [InlineData(
        "invalid auth token",
        "etcd refuses the tokens that it gives: see --auth-token of its members, and whether they start again and again."
    )]
    [InlineData(
        "corrupt cluster",
        "The data of its members differs (alarm CORRUPT): 'etcdctl alarm list' names the member to remove and add anew."
    )]
    public async Task Keeps_the_released_message_for_etcd_errors(string words, string released)
    {
        var settings = EtcdSettings.From(EtcdPersistence.DefaultConfiguration.GetConfig("akka.persistence.etcd")) with
        {
            Deadline = TimeSpan.FromSeconds(9),
            KeyPrefix = "/p/",
            Username = words == "user name is empty" ? "" : "u",
        };
        var rpc = new RpcException(
            words == "tls: tls"
                ? new Status(StatusCode.Internal, "tls", new AuthenticationException("tls"))
                : new Status(StatusCode.DeadlineExceeded, words)
        );
        var faults = typeof(EtcdSettings).Assembly.GetType("Akka.Persistence.Etcd.Client.EtcdFaults")!;
        var kind = words == "tls: tls" ? EtcdFault.Tls : faults.GetMethod("Classify")!.Invoke(null, [rpc]);
        var what = typeof(EtcdHistoryReader)
            .GetField("OperationName", BindingFlags.NonPublic | BindingFlags.Static)!
            .GetValue(null);
        var fault = (Exception)faults.GetMethod("CreateException")!.Invoke(null, [kind, what, "e", rpc, settings])!;

        Assert.Equal(
            $"The history in etcd: Read of the history failed: etcd at e: {words}. {released}",
            await GetReleasedErrorAsync(() => EtcdExecutionStore.WrapErrorsAsync<bool>(() => throw fault))
        );
    }

    [Fact]
    public async Task Keeps_the_released_message_for_an_audit_log_error()
    {
        var missing = Path.Combine(directory, "missing");
        await using var audit = SqlAuditStore.CreateForSqlite(missing);

        Assert.Equal(
            $"The audit in {Path.Combine(missing, "audit.db")} failed: SQLite Error 14: 'unable to open database file'.",
            await GetReleasedErrorAsync(() => audit.ReadAsync(null, null, 1, TestContext.Current.CancellationToken))
        );
    }

    public void Dispose() => Directory.Delete(directory, recursive: true);

    private static string GetReleasedMessage(HistoryDatabase history, Exception fault) =>
        DkronWording.ToReleasedWording(
            (string)
                typeof(HistoryDatabase)
                    .GetMethod("DescribeDatabaseError", BindingFlags.NonPublic | BindingFlags.Instance)!
                    .Invoke(history, [fault])!
        );

    private static async Task<string> GetReleasedErrorAsync(Func<Task> call) =>
        DkronWording.ToReleasedWording((await Assert.ThrowsAnyAsync<Exception>(call)).Message);
}

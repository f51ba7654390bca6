using Akka.Actor;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Revoked work never starts after the reply to a pause, edit or delete.</summary>
public sealed class PartitionCommandsSpec(ITestOutputHelper output) : PartitionTest(output)
{
    [Fact]
    public async Task Replies_to_a_pause_only_after_the_executor_has_disarmed()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));

        var asker = SendCommand(partition, new JobCommand.Pause(JobId.Parse("a"), "holiday"));
        var disarm = await ExpectOrderAsync<Order.Disarm>(Link1);
        await DrainMailboxAsync(partition);
        await AssertNoMessageAsync(asker);
        SendReports(partition, new Report.Disarmed(armed.Id, disarm.RevocationId));

        Assert.Empty((await asker.ExpectMsgAsync<JobReply.Accepted>()).Unreached);
        Assert.Empty((await FindAsync(partition, "a"))!.OpenExecutions);
    }

    [Fact]
    public async Task Replies_to_a_pause_after_the_timeout_and_names_the_unresponsive_node()
    {
        var partition = await StartAsync();
        await PutAndArmAsync(partition, Job("a"));
        var asker = SendCommand(partition, new JobCommand.Pause(JobId.Parse("a"), ""));
        await ExpectOrderAsync<Order.Disarm>(Link1);

        await AdvanceToAsync(partition, Clock.GetUtcNow() + Settings.RevocationTimeout - TimeSpan.FromMilliseconds(1));
        await AssertNoMessageAsync(asker);
        await AdvanceToAsync(partition, Clock.GetUtcNow() + TimeSpan.FromMilliseconds(1));

        Assert.Equal("n1", Assert.Single((await asker.ExpectMsgAsync<JobReply.Accepted>()).Unreached));
    }

    [Fact]
    public async Task Replies_to_a_pause_when_the_executor_refuses_to_disarm()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        var asker = SendCommand(partition, new JobCommand.Pause(JobId.Parse("a"), ""));
        await ExpectOrderAsync<Order.Disarm>(Link1);

        SendReports(partition, new Report.DisarmRefused(armed.Id));

        Assert.Empty((await asker.ExpectMsgAsync<JobReply.Accepted>()).Unreached);
        Assert.Equal(armed.Id.Execution, Assert.Single((await FindAsync(partition, "a"))!.OpenExecutions).Id);
    }

    [Fact]
    public async Task Repeats_a_revocation_until_it_is_answered()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        SendCommand(partition, new JobCommand.Pause(JobId.Parse("a"), ""));
        var first = await ExpectOrderAsync<Order.Disarm>(Link1);

        await AdvanceToAsync(partition, Clock.GetUtcNow().AddSeconds(2));
        Assert.Equal(first, await ExpectOrderAsync<Order.Disarm>(Link1));
        SendReports(partition, new Report.Disarmed(armed.Id, first.RevocationId));
        await AdvanceToAsync(partition, Clock.GetUtcNow().AddSeconds(10));
        await AssertNoMessageAsync(Link1);
    }

    [Fact]
    public async Task Ignores_the_reply_to_an_earlier_revocation()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        SendCommand(partition, new JobCommand.Pause(JobId.Parse("a"), ""));
        var disarm = await ExpectOrderAsync<Order.Disarm>(Link1);

        SendReports(partition, new Report.Disarmed(armed.Id, disarm.RevocationId - 1));
        await DrainMailboxAsync(partition);

        Assert.Equal(armed.Id.Execution, Assert.Single((await FindAsync(partition, "a"))!.OpenExecutions).Id);
    }

    [Fact]
    public async Task Does_not_revoke_a_started_attempt()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        SendReports(partition, new Report.Started(armed.Id, Due));

        await AskAndExpectAsync<JobReply.Accepted>(partition, new JobCommand.Delete(JobId.Parse("a")));

        await AssertNoMessageAsync(Link1);
        Assert.Null(await FindAsync(partition, "a"));
    }

    [Fact]
    public async Task Arms_the_new_definition_after_an_edit_once_the_old_one_is_disarmed()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        var edited = Job("a") with { Timeout = TimeSpan.FromSeconds(7) };

        var asker = SendCommand(partition, new JobCommand.Put(edited));
        var disarm = await ExpectOrderAsync<Order.Disarm>(Link1);
        SendReports(partition, new Report.Disarmed(armed.Id, disarm.RevocationId));

        var again = (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt;
        Assert.Equal((armed.Id, 2, edited.Timeout), (again.Id, again.Revision, again.Timeout));
        Assert.Equal(JobChange.Updated, (await asker.ExpectMsgAsync<JobReply.Accepted>()).Change);
    }

    [Fact]
    public async Task A_duplicate_run_request_starts_only_one_execution()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("a"));

        var first = await AskAndExpectAsync<JobReply.RunAccepted>(
            partition,
            new JobCommand.Run(JobId.Parse("a"), "m1")
        );
        await ExpectOrderAsync<Order.Arm>(Link1);
        await AdvanceToAsync(partition, Noon.AddSeconds(3));
        var second = await AskAndExpectAsync<JobReply.RunAccepted>(
            partition,
            new JobCommand.Run(JobId.Parse("a"), "m1")
        );

        Assert.Equal(first, second);
        await AssertNoMessageAsync(Link1);
    }

    [Fact]
    public async Task Saving_an_unchanged_definition_writes_nothing()
    {
        var partition = await StartAsync();
        await PutAsync(partition, Job("a"));
        var before = Entries.Length;

        var reply = await AskAndExpectAsync<JobReply.Accepted>(partition, new JobCommand.Put(Job("a")));

        Assert.Equal((JobChange.None, 1), (reply.Change, reply.Revision));
        Assert.Equal(before, Entries.Length);
    }

    [Fact]
    public async Task Replies_not_found_for_an_unknown_job()
    {
        var partition = await StartAsync();

        var reply = await AskAndExpectAsync<JobReply.NotFound>(partition, new JobCommand.Pause(JobId.Parse("a"), ""));

        Assert.Equal(JobId.Parse("a"), reply.Job);
    }
}

using System.Text;
using System.Threading.Channels;
using Dcron.Api.Native;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Api.Tests;

public sealed class OutputApiSpec : ApiSpec
{
    private const string Path = "/api/executions/backup.20261124T070000Z/output";

    private static readonly ExecutionId Id = ExecutionId.Scheduled(JobId.Parse("backup"), FakeClient.Now);

    [Fact]
    public async Task Returns_the_output_written_so_far()
    {
        StoreExecution(CreateAttempt("a", 1));
        WriteOutput("a", 1, new OutputPart(0, "zwölf\n", 7, 0));

        var answer = await Host.GetAsync(Path);

        Assert.Equal((200, "text/plain; charset=utf-8", "zwölf\n"), (answer.Status, answer.ContentType, answer.Text));
        Assert.Equal("a/1", answer.Headers.GetValues("X-Dcron-Attempt").Single());
    }

    [Fact]
    public async Task Streams_output_as_it_is_written_until_the_attempt_ends()
    {
        StoreExecution(CreateAttempt("a", 1));
        var written = WriteOutput("a", 1);
        using var response = await Host.Http.GetAsync(Path + "?follow=true", HttpCompletionOption.ResponseHeadersRead);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());

        written.TryWrite(new OutputPart(0, "one\n", 4, 0));
        Assert.Equal("one", await reader.ReadLineAsync());
        written.TryWrite(new OutputPart(104, "two\n", 108, 100));
        written.Complete();

        Assert.Equal("\n[... 100 bytes cut ...]\ntwo\n", await reader.ReadToEndAsync());
    }

    [Fact]
    public async Task The_event_stream_resumes_from_Last_Event_ID_and_sends_an_end_event()
    {
        StoreExecution(CreateAttempt("a", 1));
        WriteOutput("a", 1, new OutputPart(0, "one\n", 4, 0), new OutputPart(104, "two\n", 108, 100)).Complete();

        var answer = await Host.SendAsync(HttpMethod.Get, Path + "?follow=true", null, request =>
        {
            request.Headers.Accept.ParseAdd("text/event-stream");
            request.Headers.Add("Last-Event-ID", "4");
        });

        Assert.Equal("text/event-stream", answer.ContentType);
        Assert.Equal(
            "event: output\nid: 108\ndata: {\"offset\":104,\"skipped\":100,\"text\":\"two\\n\"}\n\nevent: end\ndata: {}\n\n",
            answer.Text
        );
    }

    [Fact]
    public async Task Delivers_output_that_arrives_just_as_the_wait_times_out()
    {
        var written = Channel.CreateUnbounded<OutputPart>(
            new UnboundedChannelOptions { AllowSynchronousContinuations = true }
        );
        var clock = new InstantTimerClock(() =>
        {
            written.Writer.TryWrite(new OutputPart(0, "one\n", 4, 0));
            written.Writer.TryComplete();
        });
        var http = new DefaultHttpContext { Response = { Body = new MemoryStream() } };

        await new OutputStream(
            new AttemptId(Id, "a", 1),
            written.Reader.ReadAllAsync(),
            clock,
            CancellationToken.None
        ).ExecuteAsync(http);

        Assert.Equal("one\n", Encoding.UTF8.GetString(((MemoryStream)http.Response.Body).ToArray()));
    }

    [Fact]
    public async Task Defaults_to_the_most_recently_started_attempt()
    {
        StoreExecution(
            CreateAttempt("a", 1),
            CreateAttempt("b", 1),
            CreateAttempt("a", 2) with
            {
                StartedAt = FakeClient.Now.AddMinutes(1),
            }
        );
        WriteOutput("a", 1, new OutputPart(0, "first", 5, 0));
        WriteOutput("a", 2, new OutputPart(0, "again", 5, 0));
        WriteOutput("b", 1, new OutputPart(0, "elsewhere", 9, 0));

        Assert.Equal("again", (await Host.GetAsync(Path)).Text);
        Assert.Equal("first", (await Host.GetAsync(Path + "?attempt=1&node=a")).Text);
        Assert.Equal("elsewhere", (await Host.GetAsync(Path + "?node=b")).Text);
    }

    [Fact]
    public async Task Following_output_waits_for_the_first_attempt()
    {
        StoreExecution();
        var following = Host.GetAsync(Path + "?follow=true");
        await Until.TrueAsync("the execution is read", () => Task.FromResult(!Client.ExecutionLookups.IsEmpty));
        WriteOutput("a", 1, new OutputPart(0, "at last", 7, 0)).Complete();
        StoreExecution(CreateAttempt("a", 1));
        var clock = (FakeTimeProvider)Host.Services.GetRequiredService<TimeProvider>();
        while (!following.IsCompleted)
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        Assert.Equal("at last", (await following).Text);
    }

    [Fact]
    public async Task Lists_the_existing_attempts_when_the_requested_one_is_not_found()
    {
        StoreExecution(CreateAttempt("a", 1), CreateAttempt("b", 1));

        Assert.Equal(
            $"Execution '{Id}' has no attempt 2 on node 'b': its attempts are 1 on a, 1 on b.",
            (await Host.GetAsync(Path + "?node=b&attempt=2")).AssertProblem(404, "attempt-not-found")
        );
        StoreExecution();
        Assert.EndsWith("it has no attempts yet.", (await Host.GetAsync(Path)).AssertProblem(404, "attempt-not-found"));
    }

    [Fact]
    public async Task Returns_404_for_an_unknown_execution() =>
        (await Host.GetAsync(Path)).AssertProblem(404, "execution-not-found");

    [Theory]
    [InlineData("follow=yes", "follow")]
    [InlineData("offset=-1", "offset")]
    [InlineData("attempt=0", "attempt")]
    [InlineData("tail=5", "tail")]
    public async Task Rejects_an_invalid_query(string query, string field) =>
        (await Host.GetAsync($"{Path}?{query}")).AssertField(field, "invalid-query");

    private void StoreExecution(params AttemptView[] attempts) =>
        Client.Executions[Id] = new ExecutionView(Id, Trigger.Schedule, 1, [.. attempts]);

    private static AttemptView CreateAttempt(string node, int number) =>
        new(new AttemptId(Id, node, number), AttemptState.Running, FakeClient.Now, FakeClient.Now, null);

    private ChannelWriter<OutputPart> WriteOutput(string node, int number, params OutputPart[] parts)
    {
        var output = Client.Outputs[new AttemptId(Id, node, number)] = Channel.CreateUnbounded<OutputPart>();
        foreach (var part in parts)
            output.Writer.TryWrite(part);
        return output.Writer;
    }

    /// <summary>Fires each timer immediately, then runs an action before the caller can observe the timeout.</summary>
    private sealed class InstantTimerClock(Action afterTimerFires) : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            callback(state);
            afterTimerFires();
            return System.CreateTimer(_ => { }, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }
}

using System.Collections.Immutable;
using System.Net;
using Dcron.Application.Events;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Updates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Api.Tests;

public sealed class EventsApiSpec : ApiSpec
{
    private static readonly JobId BackupJobId = JobId.Parse("backup");
    private static readonly AttemptId Attempt = new(ExecutionId.Scheduled(BackupJobId, FakeClient.Now), "n1", 1);

    private UpdateRing Ring => Host.Services.GetRequiredService<UpdateRing>();

    [Fact]
    public async Task Streams_every_event_type_in_order()
    {
        using var watch = await WatchAsync("/api/events");
        Assert.Equal(("text/event-stream", "no-store"), (watch.ContentType, watch.CacheControl));

        Publish(
            new Update.JobChanged(FakeClient.Now, BackupJobId, 3, JobChange.Updated),
            new Update.AttemptStarted(FakeClient.Now, Attempt),
            new Update.AttemptFinished(FakeClient.Now, Attempt, Outcome.Failed),
            new Update.DueTimesSkipped(FakeClient.Now, BackupJobId, FakeClient.Now, "paused"),
            new Update.NodeUp(FakeClient.Now, "n1", "10.0.0.1:4053"),
            new Update.NodeGone(FakeClient.Now, "n1", "10.0.0.1:4053"),
            new Update.TermBegan(FakeClient.Now, 4, "n2"),
            new Update.SchedulerSilent(FakeClient.Now, 4, "n2", "the scheduler", 12)
        );

        string[] expected =
        [
            """{"type":"job-changed","at":"2026-11-24T07:00:00Z","job":"backup","change":"updated","revision":3}""",
            """{"type":"attempt-started","at":"2026-11-24T07:00:00Z","job":"backup","executionId":"backup.20261124T070000Z","node":"n1","attempt":1}""",
            """{"type":"attempt-finished","at":"2026-11-24T07:00:00Z","job":"backup","executionId":"backup.20261124T070000Z","node":"n1","attempt":1,"outcome":"Failed"}""",
            """{"type":"due-times-skipped","at":"2026-11-24T07:00:00Z","job":"backup","through":"2026-11-24T07:00:00Z","reason":"paused"}""",
            """{"type":"node-up","at":"2026-11-24T07:00:00Z","node":"n1","address":"10.0.0.1:4053"}""",
            """{"type":"node-gone","at":"2026-11-24T07:00:00Z","node":"n1","address":"10.0.0.1:4053"}""",
            """{"type":"term-began","at":"2026-11-24T07:00:00Z","term":4,"node":"n2"}""",
            """{"type":"scheduler-silent","at":"2026-11-24T07:00:00Z","term":4,"node":"n2","what":"the scheduler","dueMeanwhile":12}""",
        ];
        for (var i = 0; i < expected.Length; i++)
        {
            var told = await watch.ReadEventAsync();
            Assert.Equal((UpdateJson.EventTypeNames[i], $"{Ring.Generation}-{i + 1}", expected[i]), told);
        }
    }

    [Fact]
    public async Task Filters_events_by_type_and_by_job()
    {
        using var types = await WatchAsync("/api/events?type=node-up,term-began");
        using var job = await WatchAsync("/api/events?job=other");
        Publish(
            new Update.AttemptStarted(FakeClient.Now, Attempt),
            new Update.TermBegan(FakeClient.Now, 4, "n2"),
            new Update.JobChanged(FakeClient.Now, JobId.Parse("other"), 1, JobChange.Created)
        );

        Assert.Equal("term-began", (await types.ReadEventAsync()).Event);
        Assert.Equal("job-changed", (await job.ReadEventAsync()).Event);
    }

    [Fact]
    public async Task Resumes_the_stream_after_the_Last_Event_ID()
    {
        Publish(CreateTermBegan(1), CreateTermBegan(2), CreateTermBegan(3));
        using var watch = await WatchAsync("/api/events", $"{Ring.Generation}-1");
        Assert.Equal(
            [$"{Ring.Generation}-2", $"{Ring.Generation}-3"],
            [(await watch.ReadEventAsync()).Id, (await watch.ReadEventAsync()).Id]
        );
    }

    [Theory]
    [InlineData("elsewhere-3")]
    [InlineData("nonsense")]
    [InlineData("{0}-99")]
    public async Task Reports_missed_events_for_an_unknown_Last_Event_ID(string last)
    {
        Publish(CreateTermBegan(1), CreateTermBegan(2), CreateTermBegan(3));
        using var watch = await WatchAsync("/api/events", string.Format(last, Ring.Generation));
        Assert.Equal(("missed", $"{Ring.Generation}-3", """{"type":"missed"}"""), await watch.ReadEventAsync());

        Publish(CreateTermBegan(4));
        Assert.Equal($"{Ring.Generation}-4", (await watch.ReadEventAsync()).Id);
    }

    [Fact]
    public async Task Reports_missed_events_when_the_ring_buffer_has_overflowed()
    {
        for (var i = 0; i <= UpdateRing.DefaultCapacity + 1; i++)
            Publish(CreateTermBegan(i));
        using var watch = await WatchAsync("/api/events", $"{Ring.Generation}-1");
        Assert.Equal(
            ("missed", $"{Ring.Generation}-2"),
            ((await watch.ReadEventAsync()) is var told ? (told.Event, told.Id) : default)
        );
        Assert.Equal($"{Ring.Generation}-3", (await watch.ReadEventAsync()).Id);
    }

    [Fact]
    public async Task Sends_keep_alive_comments_on_an_idle_stream()
    {
        using var watch = await WatchAsync("/api/events");
        Assert.Equal(": still here", await watch.ReadCommentAsync());
    }

    [Fact]
    public async Task Sends_keep_alive_comments_while_all_events_are_filtered_out()
    {
        using var watch = await WatchAsync("/api/events?type=node-up");
        var comment = watch.ReadCommentAsync();
        for (var i = 0; !comment.IsCompleted; i++)
        {
            Publish(CreateTermBegan(i));
            await Task.WhenAny(comment, Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System));
        }

        Assert.Equal(": still here", await comment);
    }

    [Theory]
    [InlineData("type=node-upp", "did you mean 'node-up'?")]
    [InlineData("type=", "valid types: job-changed, ")]
    [InlineData("job=NO", "must be")]
    [InlineData("from=1", "is not a known parameter")]
    public async Task Rejects_an_invalid_query_with_a_hint(string query, string remedy)
    {
        var answer = await Host.GetAsync("/api/events?" + query);
        answer.AssertProblem(400, "invalid-query");
        Assert.Contains(
            remedy,
            answer.Text.Replace("\\u0027", "'", StringComparison.Ordinal),
            StringComparison.Ordinal
        );
    }

    private static Update CreateTermBegan(long term) => new Update.TermBegan(FakeClient.Now, term, "n1");

    private void Publish(params ImmutableArray<Update> updates) => Ring.Add(new UpdateBatch(updates));

    private async Task<EventStreamReader> WatchAsync(string path, string? last = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        if (last is not null)
            request.Headers.TryAddWithoutValidation("Last-Event-ID", last);
        var response = await Host.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        var watcher = new EventStreamReader(
            response,
            new StreamReader(await response.Content.ReadAsStreamAsync()),
            (FakeTimeProvider)Host.Services.GetRequiredService<TimeProvider>()
        );
        Assert.Equal("retry: 1000", await watcher.ReadLineAsync());
        Assert.Equal(": events of dcron", await watcher.ReadLineAsync());
        Assert.Equal("", await watcher.ReadLineAsync());
        return watcher;
    }

    /// <summary>Reads the event stream line by line, and advances the node's fake clock while it waits.</summary>
    private sealed class EventStreamReader(HttpResponseMessage response, StreamReader lines, FakeTimeProvider clock)
        : IDisposable
    {
        public string? ContentType => response.Content.Headers.ContentType?.MediaType;

        public string? CacheControl => response.Headers.CacheControl?.ToString();

        public async Task<(string Event, string Id, string Data)> ReadEventAsync()
        {
            string line;
            while ((line = await ReadLineAsync()).Length == 0 || line[0] == ':') { }

            return (
                StripPrefix("event: ", line),
                StripPrefix("id: ", await ReadLineAsync()),
                StripPrefix("data: ", await ReadLineAsync())
            );
        }

        public async Task<string> ReadCommentAsync()
        {
            string line;
            while (!(line = await ReadLineAsync()).StartsWith(':')) { }

            return line;
        }

        public async Task<string> ReadLineAsync()
        {
            using var timeout = new CancellationTokenSource(Patience);
            var line = lines.ReadLineAsync(timeout.Token).AsTask();
            while (!line.IsCompleted)
            {
                clock.Advance(TimeSpan.FromMilliseconds(500));
                await Task.WhenAny(line, Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System));
            }

            return await line ?? throw new EndOfStreamException();
        }

        public void Dispose()
        {
            lines.Dispose();
            response.Dispose();
        }

        private static string StripPrefix(string prefix, string line) =>
            line.StartsWith(prefix, StringComparison.Ordinal)
                ? line[prefix.Length..]
                : throw new FormatException($"'{line}' does not begin with '{prefix}'.");
    }
}

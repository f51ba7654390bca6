// Hosts a third-party scheduler for ./build.sh bench peers, and answers each input line with one output line. "jobs N"
// adds no-op jobs, each due every second, up to a total of N. "calls P FILE" adds an HTTP job for each "SECOND URL"
// line of the file, due at that second of every P seconds. "late FROM TO" prints the lateness in milliseconds of each
// run due in that range of Unix seconds.
using Dcron.Peers;

var database = Environment.GetEnvironmentVariable("PEER_DATABASE") is { Length: > 0 } given ? given : null;
IPeer peer = (args, database) switch
{
    (["quartz"], _) => await QuartzPeer.StartAsync(database, threads: database is null ? 20 : 200),
    // As many concurrent requests as Dcron has slots for. A waiting request holds no thread.
    (["quartz-calls"], _) => await QuartzPeer.StartAsync(database, threads: 2000),
    (["hangfire"], not null) => new HangfirePeer(database),
    _ => throw new InvalidOperationException("Expected quartz, or hangfire with a connection string in PEER_DATABASE."),
};

var present = 0;
while (Console.ReadLine() is { } line)
{
    switch (line.Split(' '))
    {
        case ["jobs", var count]:
            await peer.AddAsync(Enumerable.Range(present, int.Parse(count) - present).Select(i => $"bench-{i:000000}"));
            present = int.Parse(count);
            Console.WriteLine();
            break;
        case ["calls", var period, var file] when peer is QuartzPeer quartz:
            await quartz.AddCallsAsync(
                int.Parse(period),
                File.ReadLines(file).Select(job => job.Split(' ')).Select(job => (int.Parse(job[0]), job[1]))
            );
            Console.WriteLine();
            break;
        case ["late", var from, var to]:
            Console.WriteLine(string.Join(' ', Starts.Lateness(long.Parse(from), long.Parse(to))));
            break;
        default:
            throw new InvalidOperationException($"'{line}' is no command.");
    }
}

// The schedulers' threads would otherwise keep the process alive.
Environment.Exit(0);

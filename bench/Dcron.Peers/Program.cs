// Another scheduler under the load of ./build.sh bench peers, which starts this program and gets a line for each line:
//   jobs N         have N no-op jobs, each due every second
//   calls P FILE   have an HTTP job for each line "SECOND URL" of the file, due in that second of every P seconds
//   late FROM TO   the milliseconds by which each run was late that was due in these Unix seconds
using Dcron.Peers;

var database = Environment.GetEnvironmentVariable("PEER_DATABASE") is { Length: > 0 } given ? given : null;
IPeer peer = (args, database) switch
{
    (["quartz"], _) => await QuartzPeer.StartAsync(database, threads: database is null ? 20 : 200),
    (["quartz-calls"], _) => await QuartzPeer.StartAsync(database, threads: 200),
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

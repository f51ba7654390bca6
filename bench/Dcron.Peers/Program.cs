// Another scheduler under the load of ./build.sh bench peers, which starts this program and gets a line for each line:
//   jobs N         have N no-op jobs, each due every second
//   late FROM TO   the milliseconds by which each run was late that was due in these Unix seconds
using Dcron.Peers;

var database = Environment.GetEnvironmentVariable("PEER_DATABASE") is { Length: > 0 } given ? given : null;
IPeer peer = (args, database) switch
{
    (["quartz"], _) => await QuartzPeer.StartAsync(database),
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
        case ["late", var from, var to]:
            Console.WriteLine(string.Join(' ', Starts.Lateness(long.Parse(from), long.Parse(to))));
            break;
        default:
            throw new InvalidOperationException($"'{line}' is no command.");
    }
}

// Their threads would go on.
Environment.Exit(0);

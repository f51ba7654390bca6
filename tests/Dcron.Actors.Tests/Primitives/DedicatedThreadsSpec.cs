using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Dcron.Actors.Primitives;

namespace Dcron.Actors.Tests.Primitives;

public sealed class DedicatedThreadsSpec
{
    [Theory]
    [InlineData("background", true)]
    [InlineData("foreground", false)]
    public async Task Uses_the_configured_thread_type_and_survives_a_failed_task(string type, bool isBackground)
    {
        var system = ActorSystem.Create("dedicated", "akka { loglevel = OFF, stdout-loglevel = OFF }");
        var config = ConfigurationFactory.ParseString(
            $"dedicated-thread-pool {{ thread-count = 1, threadtype = {type} }}"
        );
        // Create the pool directly instead of through a dispatcher. Akka stops a dispatcher with a timer, which may not
        // fire before the system terminates, and a foreground thread would then outlive the test run.
        var pool = new DedicatedThreads(config, system.Dispatchers.Prerequisites).Produce("own");
        var thread = new TaskCompletionSource<(string?, bool)>(TaskCreationOptions.RunContinuationsAsynchronously);

        pool.Execute(new ActionRunnable(() => throw new InvalidOperationException()));
        pool.Execute(
            new ActionRunnable(() => thread.SetResult((Thread.CurrentThread.Name, Thread.CurrentThread.IsBackground)))
        );
        pool.Shutdown();

        var seen = await thread.Task;
        await system.Terminate();
        Assert.Equal(("own", isBackground), seen);
    }
}

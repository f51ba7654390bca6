using Akka.Actor;
using Dcron.Actors.Primitives;

namespace Dcron.Actors.Tests.Primitives;

public sealed class DedicatedThreadsSpec
{
    [Theory]
    [InlineData("background", true)]
    [InlineData("foreground", false)]
    public async Task Runs_tasks_on_a_thread_of_the_configured_type_also_after_one_has_failed(string type, bool isBackground)
    {
        var system = ActorSystem.Create("dedicated", $$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            own { type = Dispatcher, executor = "{{typeof(DedicatedThreads).AssemblyQualifiedName}}", dedicated-thread-pool.thread-count = 1 }
            own.dedicated-thread-pool.threadtype = {{type}}
            """);
        var dispatcher = system.Dispatchers.Lookup("own");
        var thread = new TaskCompletionSource<(string?, bool)>(TaskCreationOptions.RunContinuationsAsynchronously);

        dispatcher.Schedule(() => throw new InvalidOperationException());
        dispatcher.Schedule(() => thread.SetResult((Thread.CurrentThread.Name, Thread.CurrentThread.IsBackground)));

        var seen = await thread.Task;
        await system.Terminate();
        Assert.Equal(("own", isBackground), seen);
    }
}

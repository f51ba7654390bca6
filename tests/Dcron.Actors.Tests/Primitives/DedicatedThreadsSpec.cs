using Akka.Actor;
using Dcron.Actors.Primitives;

namespace Dcron.Actors.Tests.Primitives;

public sealed class DedicatedThreadsSpec
{
    [Fact]
    public async Task Runs_tasks_on_its_own_thread_also_after_one_has_failed()
    {
        var system = ActorSystem.Create("dedicated", $$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            own { type = Dispatcher, executor = "{{typeof(DedicatedThreads).AssemblyQualifiedName}}", dedicated-thread-pool.thread-count = 1 }
            """);
        var (dispatcher, thread) = (system.Dispatchers.Lookup("own"), new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously));

        dispatcher.Schedule(() => throw new InvalidOperationException());
        dispatcher.Schedule(() => thread.SetResult(Thread.CurrentThread.Name));

        Assert.Equal("own", await thread.Task);
        await system.Terminate();
    }
}

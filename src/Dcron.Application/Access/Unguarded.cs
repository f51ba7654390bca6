using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Dcron.Application.Access;

/// <summary>Client and picture of all jobs as the node itself has them, bound to no caller. Nothing of them may reach one.</summary>
public static class Unguarded
{
    /// <summary>Their key among the services. Whoever asks without it gets those of the present <see cref="CallerContext"/>.</summary>
    public const string Key = "unguarded";
}

using Akka.Actor;
using Dcron.Actors.AkkaInternals;

namespace Dcron.Api.Ops;

/// <summary>Ops commands that inspect this node's actors.</summary>
internal static class ActorPalette
{
    // A busy executor has thousands of similar child actors.
    private const int MaxChildrenShown = 20;

    /// <param name="system">Null if this process has no actor system.</param>
    public static OpsPalette Create(ActorSystem? system) =>
        new(
            "actor",
            "inspect this node's actors",
            [
                OpsCommand.Create("hierarchy", "list all actors under /user with their mailbox sizes", (_, _) =>
                    Task.FromResult(FormatHierarchy(system))
                ),
            ]
        );

    private static IEnumerable<string> FormatHierarchy(ActorSystem? system) =>
        system is not null
            ? FormatSubtree(ActorTree.FromSystem(system), 0)
            : throw new OpsRefusedException("This process has no actor system.");

    private static IEnumerable<string> FormatSubtree(ActorTree actor, int depth)
    {
        var waiting = actor.MailboxLength > 0 ? $", {actor.MailboxLength} messages pending" : "";
        yield return $"{new string(' ', depth * 2)}{(depth == 0 ? "/" : "")}{actor.Name} [{actor.Type?.Name}]{waiting}";
        var children = actor.Children.OrderBy(child => child.Name, StringComparer.Ordinal).ToList();
        foreach (var child in children.Take(MaxChildrenShown))
        foreach (var line in FormatSubtree(child, depth + 1))
            yield return line;
        if (children.Count > MaxChildrenShown)
            yield return $"{new string(' ', (depth + 1) * 2)}... and {children.Count - MaxChildrenShown} more";
    }
}

namespace Dcron.Actors.Links.Gateway;

/// <summary>A gateway's copy of the executor registry, with the term of the scheduler that sent it. Only the
/// gateway changes it, but any thread may read it.</summary>
internal sealed class RegistryReplica
{
    public ExecutorRegistry Registry { get; private set; } = ExecutorRegistry.Empty;

    public long Term { get; private set; }

    /// <summary>Whether the last change could not be applied, because an earlier one is missing.</summary>
    public bool HasMissedChanges { get; private set; }

    /// <summary>Returns true if the registry or the term has changed.</summary>
    public bool Apply(RegistryUpdate update)
    {
        var before = (Registry, Term);
        Term = update.Term;
        Registry = update.Change.Version > Registry.Version ? Registry.WithChange(update.Change) : Registry;
        HasMissedChanges = Registry.Version < update.Change.Version;
        return before != (Registry, Term);
    }
}

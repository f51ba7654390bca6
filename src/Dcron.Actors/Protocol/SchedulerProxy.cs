namespace Dcron.Actors.Protocol;

/// <summary>The key, in the actor registry, of the actor that passes messages on to the active scheduler.</summary>
public abstract class SchedulerProxy;

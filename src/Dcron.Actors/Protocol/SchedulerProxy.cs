namespace Dcron.Actors.Protocol;

/// <summary>Actor registry key of the actor that forwards messages to the active scheduler.</summary>
public abstract class SchedulerProxy;

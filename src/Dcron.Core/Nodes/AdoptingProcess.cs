namespace Dcron.Core.Nodes;

/// <summary>An executor process whose commands outlive it, so that its attempts are awaited when it is gone.</summary>
/// <param name="ReturnGrace">How long they are awaited. Zero withdraws an earlier record of the process.</param>
/// <param name="Supervisor">The process itself, or the latest successor that answers for its attempts.</param>
public sealed record AdoptingProcess(Incarnation Process, string Node, TimeSpan ReturnGrace, Incarnation Supervisor);

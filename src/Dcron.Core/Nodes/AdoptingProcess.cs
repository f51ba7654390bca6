namespace Dcron.Core.Nodes;

/// <summary>
/// An executor process whose commands outlive it, so the scheduler waits for its attempts after it exits.
/// </summary>
/// <param name="ReturnGrace">How long the scheduler waits. Zero withdraws an earlier record of the process.</param>
/// <param name="Supervisor">The process itself, or the latest successor that is responsible for its attempts.</param>
public sealed record AdoptingProcess(Incarnation Process, string Node, TimeSpan ReturnGrace, Incarnation Supervisor);

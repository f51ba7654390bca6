namespace Dcron.Actors.Executor.Starts;

/// <summary>The start ledger is unusable, so the node cannot start. The message gives the cause and the
/// remedy.</summary>
public sealed class StartLedgerException(string message, Exception inner) : Exception(message, inner);

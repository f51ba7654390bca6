using Akka.Persistence.Etcd.Client;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>Creates the exception for a write that conflicts with another writer.</summary>
internal static class WriteConflict
{
    public static EtcdException CreateException(Part part) =>
        new(
            EtcdFault.Conflict,
            $"Persisting '{part.Write.PersistenceId}' from sequence number {part.FirstRecord.SequenceNr} failed: {part.FirstFreeSequenceNr} or later is already in the journal. "
                + "Another actor with this persistence id is writing, or has written since this one recovered. Nothing from this write was stored. "
                + (
                    part.Write.ForbidsGaps
                        ? "Otherwise the preceding event is missing, because etcd was restored. "
                        : ""
                )
                + "This actor must stop. Make sure that only one actor with this persistence id runs in the cluster."
        );
}

namespace Dcron.Actors.Protocol;

/// <summary>The pubsub topic that carries <see cref="Dcron.Core.Updates.UpdateBatch"/> to subscribers.</summary>
public static class UpdatesTopic
{
    public const string Name = "dcron-updates";
}

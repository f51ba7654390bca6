namespace Dcron.Actors.Stores;

/// <summary>The persistence IDs that commands read without a scheduler.</summary>
public static class StoredStreams
{
    public const string Scheduler = "scheduler",
        Alerts = "alerts",
        Trust = "trust";
}

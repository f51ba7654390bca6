using Dcron.Core.Connectors;
using Dcron.Runners.Connectors;

namespace Dcron.Node.Configuration;

/// <summary>Validates the connectors directory at startup, so that errors show before a job fails.</summary>
internal static class ConnectorKeys
{
    /// <summary>Adds the connectors tag to an executor's tags if the connectors are installed.</summary>
    public static ImmutableSortedDictionary<string, string> AddConnectorTag(
        ImmutableSortedDictionary<string, string> tags,
        SettingsReader keys
    )
    {
        try
        {
            return ConnectorFolder.GetOrLoadConnectors(keys.ReadString(ConnectorFolder.SettingKey)).Count > 0
                ? tags.SetItem(ConnectorTag.Name, ConnectorTag.Value)
                : tags;
        }
        catch (ConnectorException fault)
        {
            keys.ReportProblem(ConnectorFolder.SettingKey, fault.Message);
            return tags;
        }
    }
}

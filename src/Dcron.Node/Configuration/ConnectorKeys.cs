using System.Collections.Immutable;
using Dcron.Core.Connectors;
using Dcron.Core.Nodes;
using Dcron.Runners.Connectors;

namespace Dcron.Node.Configuration;

/// <summary>Tries the folder of the connectors, so that a wrong one is told at the start and not by a job at night.</summary>
internal static class ConnectorKeys
{
    /// <summary>The tags of an executor, with that of the connectors if it has them.</summary>
    public static ImmutableSortedDictionary<string, string> Tagged(ImmutableSortedDictionary<string, string> tags, SettingsReader keys)
    {
        try
        {
            return ConnectorFolder.Open(keys.Text(ConnectorFolder.Key)).Count > 0 ? tags.SetItem(ConnectorTag.Name, ConnectorTag.Value) : tags;
        }
        catch (ConnectorException fault)
        {
            keys.Complain(ConnectorFolder.Key, fault.Message);
            return tags;
        }
    }
}

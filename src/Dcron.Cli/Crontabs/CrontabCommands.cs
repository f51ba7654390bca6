using Dcron.Cli.Commands;

namespace Dcron.Cli.Crontabs;

internal static class CrontabCommands
{
    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "crontab",
            "Imports and exports crontab files.",
            CrontabImportVerb.Build(options),
            CrontabExportVerb.Build(options)
        );
}

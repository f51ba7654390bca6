using System.CommandLine;
using Dcron.Cli.Commands;

namespace Dcron.Cli.Calendars;

internal static class CalendarCommands
{
    public static Command Build(GlobalOptions options) =>
        Noun.Create(
            "calendar",
            "Manages calendars, which define the days and times when jobs do not run.",
            CalendarViews.List(options),
            CalendarViews.Show(options),
            CalendarChanges.Apply(options),
            CalendarChanges.Import(options),
            CalendarChanges.Delete(options),
            CalendarViews.Preview(options)
        );
}

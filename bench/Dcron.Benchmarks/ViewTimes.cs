using System.Diagnostics;

namespace Dcron.Benchmarks;

internal static class ViewTimes
{
    public static async Task MeasureAsync(Report report, string view, Func<Task> read, double? below = 1)
    {
        List<double> seconds = [];
        while (seconds.Count < 3)
        {
            var since = Stopwatch.StartNew();
            await read();
            seconds.Add(since.Elapsed.TotalSeconds);
        }

        report.AddFigure($"{view}: first", seconds[0], "s");
        report.AddFigure($"{view}: median of three", seconds.Order().ElementAt(1), "s", below: below);
    }
}

using System.Diagnostics;
using System.Text.Json;
using PuppeteerSharp;

namespace Hhs.Bench.Company;

/// <summary>The tasks of a page's UI thread during some work. They are measured in processor time, which a busy machine hardly changes.</summary>
internal sealed record UiTasks(double LongestMs, double TotalMs, double ElapsedMs)
{
    public static async Task<UiTasks> MeasureAsync(IPage page, Func<Task> work)
    {
        await page.Tracing.StartAsync(new() { Categories = ["-*", "disabled-by-default-devtools.timeline"] });
        long began = Stopwatch.GetTimestamp();
        await work();
        var elapsed = Stopwatch.GetElapsedTime(began);
        await page.EvaluateExpressionAsync("new Promise(next => setTimeout(next))");   // A trace has no time for a task that is still running.
        using var trace = JsonDocument.Parse(await page.Tracing.StopAsync());

        JsonElement[] events = [.. trace.RootElement.GetProperty("traceEvents").EnumerateArray()];
        var uiThreads = events.Where(each => Has(each, "thread_name") && Has(each.GetProperty("args"), "CrRendererMain")).Select(ThreadOf).ToHashSet();
        double[] tasks = [.. events.Where(each => Has(each, "RunTask") && uiThreads.Contains(ThreadOf(each))).Select(ProcessorMsOf)];
        return new(tasks.Max(), tasks.Sum(), elapsed.TotalMilliseconds);
    }

    private static bool Has(JsonElement element, string name) => element.GetProperty("name").ValueEquals(name);

    private static (int Process, int Thread) ThreadOf(JsonElement element) => (element.GetProperty("pid").GetInt32(), element.GetProperty("tid").GetInt32());

    private static double ProcessorMsOf(JsonElement task) => task.TryGetProperty("tdur", out var microseconds) ? microseconds.GetDouble() / 1000 : 0;
}

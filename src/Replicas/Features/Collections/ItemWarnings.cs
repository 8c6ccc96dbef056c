using System.Runtime.CompilerServices;

namespace Hhs.Replicas;

/// <summary>Warns a developer about an item class, once for each host. No warning has a key or a value, because logs outlive erased data.</summary>
internal static class ItemWarnings
{
    // The texts name only types and properties, so the app's code bounds their number.
    private static readonly ConditionalWeakTable<IObjectHost, HashSet<string>> Given = [];

    public static void WarnOfUnreadable(IObjectHost? host, Type item) =>
        WarnOnce(host, $"items that cannot be read as {item.Name} are left out of lists and queries. A map's UnreadableAsync lists them with the reasons");

    public static string CounterIsSet(Type item, string counter) =>
        $"{item.Name}.{counter} is a [Counter], but a put or Set replaces its value, and is rolled back if another change of it comes first. "
        + "To count, use Increment or UpdateAsync";

    public static void WarnOnce(IObjectHost? host, string? warning)
    {
        if (warning is null || host?.Runtime is not { } runtime) return;
        var given = Given.GetValue(runtime, _ => []);
        lock (given)
        {
            if (!given.Add(warning)) return;
        }
        runtime.Warn(warning);
    }
}

namespace Hhs.Login;

/// <summary>Chooses a few entries of a log that is about to be dropped. A device can later tell by them which of its entries the server had.</summary>
/// <remarks>The heads alone are not enough, because the device may lack them. So entries at doubling distances from the end follow, as in Git.</remarks>
internal static class Landmarks
{
    public static Position Of(DagLog log)
    {
        var entries = log.Frontier.Take(HeadsMax).ToList();
        for (int distance = 2; distance < log.Count; distance *= 2) entries.Add(log.HashOf(log.Count - distance));
        return Position.Of([.. entries.Distinct()]);
    }

    public const int HeadsMax = 256;
}

using Hhs.Actors.Tracker;

namespace Hhs.Node;

/// <summary>Defines and parses the option <c>--tracker</c>. A tracker is a server that knows the addresses of peers.</summary>
internal static class Trackers
{
    public static Option<string[]> Option() => Options.Repeated("--tracker", "[KEYID@]ws://HOST:PORT",
        "A tracker at which this node finds peers and announces itself; repeat for more");

    public static IEnumerable<TrackerAddress> Parse(IEnumerable<string> texts) =>
        texts.Select(text => TrackerAddress.TryParse(text, out var address, out string why) ? address : throw CommandException.BadInput(why));
}

namespace Hhs.Bench.GroupAims;

/// <summary>One measured app or page. It checks the screen of each visit, and prints the visit's costs.</summary>
internal sealed class GroupDevice(TextWriter output, string name, GroupScreen expected, Func<VisitKind, string, Task<GroupVisit>> visit)
{
    private GroupScreen _expected = expected;

    public string Name => name;

    public GroupVisit FirstSync { get; private set; } = null!;

    public async Task<GroupDevice> JoinAsync(string invitation)
    {
        FirstSync = await VisitAsync(VisitKind.Join, invitation);
        return this;
    }

    public Task<GroupVisit> VisitAgainAsync() => VisitAsync(VisitKind.Next, secret: "");

    private async Task<GroupVisit> VisitAsync(VisitKind kind, string secret)
    {
        var result = await visit(kind, secret);
        output.WriteLine($"{name}, {kind}: {result.Seconds:0.00} s, and {result.SecondsUntilIdle:0.00} s until idle. {result.Steps}");
        _expected = _expected with { Posts = _expected.Posts + 1 };
        return result.Screen == _expected ? result : throw new InvalidOperationException($"{name} shows {result.Screen} instead of {_expected}");
    }
}

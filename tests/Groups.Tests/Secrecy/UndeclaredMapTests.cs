using System.Text;
using Hhs.Model.Json;

namespace Hhs.Groups.Tests;

/// <summary>Rules that leave a map out do not delete its items, so that a mistake in the rules loses nothing.</summary>
public sealed class UndeclaredMapTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void An_item_of_an_undeclared_map_reaches_newcomers_until_an_owner_declares_the_map_again_and_deletes_it()
    {
        Ann.Take("a", note: "old note");
        SetRules(TestNode.Rules.Replace("Seats", "Tables", StringComparison.Ordinal));
        Assert.Contains("old note", ForgetAndRead("bob1"), StringComparison.Ordinal);

        SetRules(TestNode.Rules);
        Ann.Free("a");
        Assert.DoesNotContain("old note", ForgetAndRead("cat1"), StringComparison.Ordinal);
    }

    private TestNode Ann => _network.Ann;

    private void SetRules(string text) => Ann.Replica.Add(Literal.Map.Of(("action", "rules"), ("text", text)));

    private string ForgetAndRead(string newcomer)
    {
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        return Encoding.UTF8.GetString(BaseCodec.Write(_network.Join(newcomer).Replica.Parts.Reader.Final!.State));
    }
}

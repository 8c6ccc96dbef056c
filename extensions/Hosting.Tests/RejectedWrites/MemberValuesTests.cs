using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Members;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Set;

namespace Hhs.Hosting.Tests.Login.Replay;

public sealed class MemberValuesTests
{
    [Fact]
    public void A_correction_can_repeat_the_writes_of_a_register() =>
        AssertRepeats(new RegisterState(CandidateList.Empty), RegisterPayloads.Set("a"), RegisterPayloads.Clear);

    [Fact]
    public void A_correction_can_repeat_the_writes_of_a_set()
    {
        var empty = ((IFoldedType)new SetType()).Start(SetPayloads.Create(new() { Seed = "set" }), default, 0)!;
        AssertRepeats(empty, SetPayloads.Add("a"), SetPayloads.Delete(CanonicalJson.Hash("a")));
    }

    private static void AssertRepeats(MemberState state, Literal.Map addition, Literal.Map removal)
    {
        string field = Assert.Single(MemberValues.WrittenBy(addition, state)).Field;
        foreach (var (operation, value) in new (Literal.Map, Literal?)[] { (addition, "a"), (removal, null) })
        {
            Assert.Equal((field, value), Assert.Single(MemberValues.WrittenBy(operation, state)));
            Assert.Equal(operation, MemberValues.Write(state, field, value));
            state = state.Apply(new(default, operation, "", 0, null), out _)!;
            Assert.Equal(value, MemberValues.Read(state, field));
        }
    }
}

using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types;

namespace Hhs.Model.Tests.States;

/// <summary>tests/Vectors/states.json: made by the oracle, and what the product comes to.</summary>
public sealed class StateVectorTests
{
    private static readonly Literal.Map File = (Literal.Map)Vector.File("states.json").AsLiteral();

    public static TheoryData<string> Names => [.. Cases("states").Select(c => c.Text("name")!)];

    [Fact]
    public void The_snapshot_vectors_file_equals_the_output_of_the_reference_implementation()
    {
        string made = StateVectors.Write(StateVectors.Make()) + "\n";
        if (Environment.GetEnvironmentVariable("HHS_APPROVE") == "1") System.IO.File.WriteAllText(Source(), made);
        Assert.Equal(made, System.IO.File.ReadAllText(Source()));
    }

    [Theory, MemberData(nameof(Names))]
    public void The_snapshot_of_each_object_matches_its_test_vector(string name)
    {
        var vector = Cases("states").Single(c => c.Text("name") == name);
        var foreign = vector["capabilityObject"] is { } capabilities ? ForeignObjects.Of(Open(capabilities, null)) : null;
        var replica = Open(vector["entries"]!, foreign);
        var head = ObjectState.Of(replica.Replica.Object!, replica.Log.FrontierVersion).Head;
        Assert.Equal(vector["head"], head.ToLiteral());
        Assert.Equal(vector.Text("root"), head.Root.ToString());
    }

    [Fact]
    public void The_signed_snapshot_vector_is_accepted_and_altered_copies_are_refused()
    {
        var claim = (Literal.Map)File["claim"]!;
        Assert.True(SignedSnapshot.TryRead(claim, out _, out var why), why.ToString());
        var state = (Literal.Map)claim["state"]!;
        foreach (var other in (Literal.Map[])[
            claim.With("state", state.With("entries", 4)), claim.With("state", state.With("more", 1)), claim.With("signature", Convert.ToBase64String(new byte[64])),
            claim.With("author", state["object"]!), claim.Without("publicKey"), claim.With("more", 1)])
        {
            Assert.False(SignedSnapshot.TryRead(other, out _, out _), other.ToString());
        }
    }

    [Fact]
    public void The_reference_implementation_accepts_the_test_vectors_of_snapshot_proofs_and_refuses_altered_proofs()
    {
        Assert.Contains(Cases("trees"), t => ((Literal.Array)t["levels"]!).Items.Length > 2);
        foreach (var tree in VectorTree.All())
        {
            var vector = (Literal.Map)((Literal.Map)tree.ToLiteral())["proof"]!;
            byte[] bytes = Convert.FromBase64String(vector.Text("bytes")!);
            var root = OracleTree.Of(tree.Object, tree.Items).Root;
            var checker = new OracleProof(tree.Object, tree.Items.Count > 0 && tree.Items[0].Key is not null);
            Assert.NotNull(checker.Check(bytes, root));
            for (int i = 0; i < bytes.Length; i += 5)
            {
                bytes[i] ^= 1;
                Assert.Null(checker.Check(bytes, root));
                bytes[i] ^= 1;
            }
        }
    }

    private static IEnumerable<Literal.Map> Cases(string part) => ((Literal.Array)File[part]!).Items.ToArray().Cast<Literal.Map>();

    private static MemoryReplica Open(Literal entries, IForeignObjects? foreign)
    {
        Entry[] all = [.. ((Literal.Array)entries).Items.ToArray().Cast<Literal.Map>().Select(e => Entry.Make(
            e["payload"]!, Position.Of([.. ((Literal.Array)e["prev"]!).Items.ToArray().Select(p => ContentHash.Parse(((Literal.String)p).Value))])))];
        var replica = new MemoryReplica(all[0].Hash, TypeRegistry.BuiltIn.WithAssumedRules(RuleSet.D3c0937), foreign);
        foreach (var entry in all) Assert.IsType<Judgement.Admitted>(replica.Admit(entry));
        return replica;
    }

    // The one in the repository, of which the tests have a copy.
    private static string Source()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!System.IO.File.Exists(Path.Combine(folder!.FullName, "Hhs.Actors.sln"))) folder = folder.Parent;
        return Path.Combine(folder.FullName, "tests", "Vectors", "states.json");
    }
}

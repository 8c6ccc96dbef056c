using System.Text;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Record;
using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Writes numbers short that others write long: what has passed one reader would be too large for the next.</summary>
internal sealed class Sweller(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    protected override double TurnMs => 5000;

    protected override void Speak(Line line)
    {
        if (line.Object != Team.Open || Peek(line.Object) is not { } replica) return;
        Literal.Map? operation = replica.Object!.TypeId switch
        {
            GrowSetType.Id => GrowSetPayloads.Add([.. Marks]),
            RecordType.Id => RecordPayloads.Set([.. Marks.Select((mark, i) => ($"f{i}", (Literal)mark))]),
            _ => null,
        };
        if (operation is null) return;
        string text = Encoding.UTF8.GetString(JsonText.Write(operation.With("nonce", $"{Random.Next()}")));
        // A type takes so much in one value, and many of them.
        for (int i = 0; i < Marks.Length; i++) text = text.Replace($"\"{Marks[i].Value}\"", $"[{i},{Numbers}]", StringComparison.Ordinal);
        var buffer = new JsonBuffer();
        EntriesWriter.WriteAnnouncement(replica.Log.Frontier, [new(default, replica.Log.Frontier, Encoding.UTF8.GetBytes(text))], buffer);
        line.Say(buffer.Written.ToArray());
    }

    private static readonly Literal.String[] Marks = [.. Enumerable.Range(10, 24).Select(i => new Literal.String($"swollen{i}"))];
    private static readonly string Numbers = string.Join(',', Enumerable.Repeat("1e20", 2_900));
}

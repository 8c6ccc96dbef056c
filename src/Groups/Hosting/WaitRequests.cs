using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Tells for whom a restored sealer waits, and lets a sealing device's user end that wait.</summary>
internal sealed class WaitRequests(GroupContext context) : IGroupRequests
{
    public bool TryHandle(object request, object caller)
    {
        object? response = request switch
        {
            ObjectProtocol.Ask { Query: GroupMessages.GetWait } => new ObjectProtocol.Answered(Describe()),
            ObjectProtocol.Apply { Command: GroupMessages.Resume } => Resume(),
            _ => null,
        };
        if (response is not null) context.Answer(caller, response);
        return response is not null;
    }

    public void OnChanged() { }

    public void RemoveCaller(object caller) { }

    public void End(Reject why) { }

    private GroupMessages.Wait Describe()
    {
        var wait = context.Replica.Parts.Wait;
        var missing = wait.Missing.Select(reader => new GroupMessages.Missing($"{reader.Key}", $"{reader.Person}", reader.Kind == ReaderKind.Link));
        return new((long)Math.Ceiling(wait.Left.TotalSeconds), [.. missing]);
    }

    private object Resume()
    {
        if (!context.Replica.Own.IsSealer) return new ObjectProtocol.Refused(NotSealer);
        try
        {
            context.Host.Setup.Restores?.Resume();
            return new ObjectProtocol.Applied(context.Replica.Roster.Head.Id);
        }
        catch (JournalException failure)
        {
            return new ObjectProtocol.Refused(new(RejectCode.NotStored, failure.Message));
        }
    }

    private static readonly Reject NotSealer = Ruling.No("only the sealer can end its wait: ask the relay's operator, or the user of the sealing device");
}

using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Passes a handle's request to its object. Reading or writing the contents keeps the object loaded, but maintenance does not.</summary>
internal static class RequestRouter
{
    public static void Route(OpenObjects objects, ContentHash handleId, object request, TaskCompletionSource<object> response)
    {
        var id = objects.Redirects.Resolve(handleId);
        if (StoredReferences.TryHandle(objects, id, request, response)) return;
        if ((UsesContents(request) ? objects.FindAndPin(id) : objects.Find(id)) is { } driver) objects.Recovery.Submit(driver, request, response);
        else response.TrySetResult(ObjectProtocol.NotHere(handleId));
    }

    private static bool UsesContents(object request) => request switch
    {
        ObjectProtocol.Ask ask => ask.Query is not (NamingMessages.GetNamed or MemberMessages.GetMembers),
        ObjectProtocol.Apply apply => apply.Command is not (LinkMessages.Tend or MemberMessages.Decide),
        _ => request is ObjectProtocol.ApplyAll,
    };
}

using Hhs.Model.Dag;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>Draws the steps for one kind of object.</summary>
internal interface IStepSource
{
    /// <summary>False if the owner forges entries too. Nobody is removed in the end then.</summary>
    bool IsOwnerHonest { get; }

    /// <summary>Returns a history that has only the object's first entry, which is the same at each call.</summary>
    History NewHistory();

    /// <summary>Draws the first steps, in which the owner lets others in.</summary>
    IEnumerable<Step> DrawAdmissions(History history);

    /// <summary>Draws a step of an honest user.</summary>
    Step DrawHonest(History history);

    /// <summary>Draws a step of a hostile user, or returns null if nobody could take the drawn step at this version.</summary>
    Step? DrawHostile(History history, DagVersion at);
}

namespace ActorUdp.Json;

/// <summary>
/// The values that are read for readonly fields. One may only be stored if all objects in it are plain, and only reading it shows
/// which types those have. It then waits until its owner is complete. Owned by one thread.
/// </summary>
/// <param name="isPlain">Says whether a type is plain.</param>
internal sealed class StoredValues(Func<Type, bool> isPlain)
{
    // Those of an inner object are on top.
    private Stack<(AddedMember Member, object? Value, Func<object, bool> IsFor)>? _waiting;
    private Place _place;

    /// <summary>Whether such a value is being read.</summary>
    public bool IsInside => _place.IsInside;

    /// <param name="isSkipped">Whether Akka's reader skips the value. No code of the application may run for it then.</param>
    /// <returns>The argument for <see cref="End"/>.</returns>
    public Place Begin(bool isSkipped)
    {
        var outer = _place;
        _place = new(IsInside: true, outer.IsSkipped || isSkipped, HasHidden: false);
        return outer;
    }

    /// <summary>Returns whether the value may be stored.</summary>
    public bool End(Place outer)
    {
        var hasHidden = _place.HasHidden;
        _place = outer with { HasHidden = outer.HasHidden || hasHidden };
        return !hasHidden;
    }

    /// <summary>A part isn't what the writer had.</summary>
    public void OnHidden() => _place = _place with { HasHidden = true };

    /// <summary>Call it before an object is created.</summary>
    public bool MayCreate(Type type)
    {
        if (!IsInside || isPlain(type))
            return true;
        OnHidden();
        return !_place.IsSkipped;
    }

    /// <param name="found">An object that was read before; null: Akka's reader has skipped it, or not created it yet.</param>
    public void OnReference(object? found)
    {
        if (IsInside && (found is null || !isPlain(found.GetType())))
            OnHidden();
    }

    /// <summary>A part can't be read, so the owners inside it are never complete.</summary>
    /// <param name="before">The result of <see cref="Save"/> before that part.</param>
    public void OnFailed((Place Place, int Waiting) before)
    {
        _place = before.Place with { HasHidden = true };
        while (_waiting?.Count > before.Waiting)
            _waiting.Pop();
    }

    public (Place Place, int Waiting) Save() => (_place, _waiting?.Count ?? 0);

    /// <summary>Lets a value wait for the first complete object that a function accepts as its owner.</summary>
    public void Add(AddedMember member, object? value, Func<object, bool> isFor) =>
        (_waiting ??= []).Push((member, value, isFor));

    /// <summary>Stores the values of an object.</summary>
    public void OnComplete(object owner)
    {
        while (_waiting?.TryPeek(out var next) == true && next.IsFor(owner))
            _waiting.Pop().Member.Store(owner, next.Value);
    }

    internal readonly record struct Place(bool IsInside, bool IsSkipped, bool HasHidden);
}
